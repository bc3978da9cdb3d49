import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { serviceError } from '@/agent/collectors/network/service-error';
import { timeLimit } from '@/agent/collectors/network/time-limit';
import { messageOf } from '@/common/base/errors';
import { isLoopbackEndpoint, targetText } from '@/common/fleet/service-members';
import type { ProbeResult } from '@/common/monitoring/probe';
import {
  SERVICE_PROBE_TIMEOUT_MS,
  type ServiceProbe,
  type ServiceResponse,
} from '@/common/monitoring/service-probe';
import { DeniedRequests } from './denied-requests';
import { DIALOGUES, type Dialogue, type Outcome, type Step } from './service-dialogues';

const RESPONSE_BYTES_MAX = 16_384;
const KEEP_ALIVE_MS = 30_000;
const NEVER = new AbortController().signal;
/** These say nothing about the target. */
const LOCAL_ERRORS = ['EMFILE', 'ENFILE', 'ENOMEM', 'ENOBUFS', 'EAFNOSUPPORT', 'EADDRNOTAVAIL'];
const CLOSED: ServiceResponse = { response: 'error', output: 'connection closed' };
const OTHER_PROTOCOL: ServiceResponse = { response: 'unsafe', output: 'another protocol' };

/** The MySQL servers that a handshake still waits for. Abandoning it would count against this host. */
const unfinished = new Set<string>();
const denied = new DeniedRequests();

/**
 * Sends a service the request that its pack declares safe.
 * Rejects if this host cannot run the probe.
 */
export async function probeService(
  probe: ServiceProbe,
  nowMs: () => number,
  timeoutMs: number = SERVICE_PROBE_TIMEOUT_MS,
): Promise<ProbeResult> {
  // fail2ban ignores its own host.
  if (!probe.request.startsWith('http') || isLoopbackEndpoint(probe))
    return send(probe, nowMs, timeoutMs);
  const end = denied.begin(probe.address, nowMs());
  if (end === undefined)
    return { ...(await send({ ...probe, request: 'tcp' }, nowMs, timeoutMs)), onlyConnected: true };
  const result = await send(probe, nowMs, timeoutMs).catch((error: unknown) => {
    end(false);
    throw error;
  });
  end(result.response === 'denied');
  return result;
}

async function send(
  probe: ServiceProbe,
  nowMs: () => number,
  timeoutMs: number,
): Promise<ProbeResult> {
  const target = targetText(probe);
  const silence: ServiceResponse = {
    response: 'none',
    output: `no response within ${timeoutMs / 1_000} s`,
  };
  if (unfinished.has(target)) return resultOf(silence, null);
  const socket = await open(probe);
  const startMs = nowMs();
  const conversation = converse(socket, probe).catch((error: unknown) => failureOf(error, target));
  const timeout = once(timeLimit(new AbortController().signal, timeoutMs), 'abort');
  const response = await Promise.race([conversation, timeout.then(() => undefined)]);
  if (response === undefined && probe.request === 'mysql' && !socket.connecting) {
    unfinished.add(target);
    socket.setKeepAlive(true, KEEP_ALIVE_MS).unref();
    void conversation.catch(() => undefined).finally(() => unfinished.delete(target));
  } else if (response === undefined) socket.destroy();
  return resultOf(response ?? silence, nowMs() - startMs);
}

function resultOf({ response, output }: ServiceResponse, latencyMs: number | null): ProbeResult {
  return response === 'none'
    ? { state: 'critical', output, latencyMs: null, response }
    : { state: 'ok', output, latencyMs, response };
}

/** The certificate is for a name that the probe does not know, and nothing secret is sent. */
async function open({ request, address: host, port }: ServiceProbe): Promise<Socket> {
  if (request !== 'https') return connect({ host, port });
  return (await import('node:tls')).connect({ host, port, rejectUnauthorized: false });
}

async function converse(socket: Socket, probe: ServiceProbe): Promise<ServiceResponse> {
  socket.on('error', () => undefined);
  try {
    const { request } = probe;
    if (request === 'tcp') {
      await once(socket, 'connect');
      return { response: 'ok', output: 'a connection' };
    }
    const { send: last, ...response } = await follow(DIALOGUES[request](probe), socket);
    if (last !== undefined) await new Promise((resolve) => socket.write(last, resolve));
    return response;
  } finally {
    socket.destroy();
  }
}

function follow(dialogue: Dialogue, socket: Socket): Promise<Outcome> {
  let unread: Buffer = Buffer.of();
  return new Promise((resolve, reject) => {
    const advance = (input: Buffer): Step | undefined => {
      const next = dialogue.next(input);
      if (next.done) resolve(next.value);
      else if (next.value.send?.length) socket.write(next.value.send);
      return next.done ? undefined : next.value;
    };
    let step = advance(unread);
    socket.on('data', (piece: Buffer) => {
      unread = Buffer.concat([unread, piece]);
      for (let length = lengthOf(step, unread); length !== undefined;) {
        step = advance(unread.subarray(0, length));
        unread = unread.subarray(length);
        length = lengthOf(step, unread);
      }
      if (socket.bytesRead > RESPONSE_BYTES_MAX) resolve(OTHER_PROTOCOL);
    });
    socket.once('error', reject);
    socket.once('close', () => resolve(CLOSED));
  });
}

/** @returns undefined if the step needs more input */
function lengthOf(step: Step | undefined, unread: Buffer): number | undefined {
  if (step?.read === 'line') return unread.indexOf('\n') + 1 || undefined;
  return step !== undefined && step.read <= unread.length ? step.read : undefined;
}

function failureOf(error: unknown, target: string): ServiceResponse {
  const code = String(Object(error).code);
  if (LOCAL_ERRORS.includes(code)) throw error;
  if (code === 'ECONNRESET' || code === 'EPIPE') return CLOSED;
  const output = serviceError(target, error, NEVER).message.replace(/^cannot connect to \S+ /, '');
  if (!/^(?:ERR_SSL_|EPROTO$)/.test(code)) return { response: 'none', output };
  // A site may reject a handshake without its name, which still shows that it is reachable.
  const isAlert = /alert/i.test(`${code} ${messageOf(error)}`);
  return { response: isAlert ? 'error' : 'unsafe', output: `a TLS error (${output})` };
}
