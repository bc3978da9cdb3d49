import type { IncomingMessage } from 'node:http';
import { decodeText } from '@/common/base/decode-text';
import { readSignal } from '@/server/monitors/heartbeat-signal';
import type { Services } from '../services';
import { type Handler, pathOf } from './http-server';
import { sendText } from './responses';

const HEARTBEAT_PATH = /^\/api\/heartbeat\/([\w-]{32})(?:\/+([^/]+))?\/?$/;
const METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH'];
const BODY_BYTES_MAX = 131_072;
const UNKNOWN_URL =
  'Unknown heartbeat URL. Copy it from the monitor’s page, or roll back the monitor’s removal.\n';

/** `/api/heartbeat/TOKEN`, optionally with a signal in its path, query or body. */
export function createHeartbeatHandler({ monitors }: Services): Handler {
  return async (request, response) => {
    if (!METHODS.includes(request.method ?? ''))
      return sendText(response, 405, `Expected one of ${METHODS.join(', ')}.\n`);
    try {
      sendText(response, ...(await receive(monitors, request)));
    } catch {
      // Not rethrown, because the error log would contain the token.
      sendText(response, 503, 'Failed to store the heartbeat. Try again.\n');
    }
  };
}

async function receive(
  monitors: Services['monitors'],
  request: IncomingMessage,
): Promise<[status: number, text: string]> {
  const [, token, suffix = ''] = HEARTBEAT_PATH.exec(pathOf(request)) ?? [];
  if (token === undefined) return [404, UNKNOWN_URL];
  const query = request.url?.replace(/^[^?]*\??/, '') ?? '';
  const signal = readSignal({ suffix, query, body: await bodyStart(request) });
  if (signal === undefined)
    return [404, 'Not recorded: expected /start, /log, /fail or an exit code after the token.\n'];
  const { kind, message } = signal;
  const isKnown = await (kind === 'start' || kind === 'log'
    ? monitors.receiveProgress(token, kind)
    : monitors.receiveHeartbeat(token, kind === 'failure', message));
  return isKnown ? [200, 'OK\n'] : [404, UNKNOWN_URL];
}

/** Jobs send their whole output, so a large body is accepted, and its rest is discarded. */
async function bodyStart(request: IncomingMessage): Promise<string> {
  const parts: Buffer[] = [];
  let sizeBytes = 0;
  for await (const part of request as AsyncIterable<Buffer>) {
    if (sizeBytes < BODY_BYTES_MAX) parts.push(part);
    sizeBytes += part.length;
  }
  return decodeText(Buffer.concat(parts, Math.min(sizeBytes, BODY_BYTES_MAX)), ['utf-8']);
}
