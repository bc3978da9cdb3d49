import type { IncomingMessage, Server } from 'node:http';
import type { Duplex } from 'node:stream';
import type { WebSocketServer } from 'ws';
import type { Clock } from '@/common/base/clock';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import { bearerOf } from '@/server/access/tokens/token-format';
import {
  CLIENT_ADDRESS_HEADER,
  type ClientAddress,
  createClientAddress,
} from '@/server/platform/client-address';
import { pathOf } from './http-server';
import type { HostRule } from './origin';
import { createPlaintextPolicy, type PlaintextPolicy } from './plaintext-policy';

export interface UpgradeDeps {
  readonly hosts: HostRule;
  /** Resolves the client behind trusted proxies. Default: the socket's peer. */
  readonly addressOf?: ClientAddress;
  /** By default, plaintext is allowed only locally. */
  readonly isPrivate?: PlaintextPolicy;
  readonly userSockets: WebSocketServer;
  readonly agents: WebSocketServer;
  /** Next's own, for its development tools; never listens. `undefined` in production. */
  readonly development: Server | undefined;
  readonly clock: Clock;
  readonly log: Log;
}

/** A client with this much buffered output is disconnected, and resumes after reconnecting. */
const BUFFERED_BYTES_MAX = 1024 * 1024;
const POLL_INTERVAL_MS = 5_000;

/**
 * Accepts only user and agent sockets. Browsers must be same-origin and scripts need a token.
 * Agents never send `Origin`, so an agent socket with one is a cross-site page.
 * @returns a function that stops the slow-client checks
 */
export function acceptUpgrades(server: Server, deps: UpgradeDeps): () => void {
  const { addressOf = createClientAddress([]) } = deps;
  server.on('upgrade', (request, socket, head) => {
    socket.on('error', () => socket.destroy());
    request.headers[CLIENT_ADDRESS_HEADER] = addressOf(request);
    const path = pathOf(request);
    if (deps.development !== undefined && path.startsWith('/_next/')) {
      deps.development.emit('upgrade', request, socket, head);
      return;
    }
    const sockets = socketsFor(deps, path, request);
    if (typeof sockets === 'string') {
      deps.log.warn('socket rejected', { path: path.slice(0, 128), reason: sockets });
      refuse(socket, sockets);
      return;
    }
    sockets.handleUpgrade(request, socket, head, (accepted) => {
      sockets.emit('connection', accepted, request);
    });
  });
  const run = async () => disconnectSlowReaders(deps);
  const job = new Job({ clock: deps.clock, pauseMs: POLL_INTERVAL_MS, run }).start();
  return () => void job.stop();
}

function socketsFor(
  { hosts, userSockets, agents, isPrivate = createPlaintextPolicy([]) }: UpgradeDeps,
  path: string,
  request: IncomingMessage,
): WebSocketServer | string {
  const { headers } = request;
  if (!hosts.allows(headers.host)) return 'host name not allowed; add it to OPSBRO_NAMES';
  if (path === '/ws') {
    if (headers.origin === undefined && announcesToken(request)) return userSockets;
    return hosts.isOwnPage(request) ? userSockets : 'origin not allowed';
  }
  if (path !== '/agent') return 'socket not found';
  if (headers.origin !== undefined) return 'browsers cannot connect as agents';
  return isPrivate(request) ? agents : NOT_PRIVATE;
}

const NOT_PRIVATE =
  'agents must connect over TLS, either directly or through a trusted proxy that sets X-Forwarded-Proto';

/**
 * Scripts have no origin and must supply a token in the header or, as tRPC clients do, in the first
 * message. `createUserApi` validates it.
 */
function announcesToken({ headers, url = '' }: IncomingMessage): boolean {
  if (bearerOf(headers.authorization) !== undefined) return true;
  return new URLSearchParams(url.split('?', 2)[1]).get('connectionParams') === '1';
}

function refuse(socket: Duplex, reason: string): void {
  socket.end(
    `HTTP/1.1 403 Forbidden\r\nContent-Type: text/plain\r\nConnection: close\r\n\r\n${reason}\n`,
  );
}

function disconnectSlowReaders({ userSockets, agents, log }: UpgradeDeps): void {
  for (const socket of [...userSockets.clients, ...agents.clients]) {
    if (socket.bufferedAmount <= BUFFERED_BYTES_MAX) continue;
    log.warn('slow client disconnected', { bufferedBytes: socket.bufferedAmount });
    socket.terminate();
  }
}
