import { once } from 'node:events';
import { createServer, type IncomingMessage, STATUS_CODES } from 'node:http';
import { type WebSocket, WebSocketServer } from 'ws';
import type { ModuleConfig } from '@/agent/config/module-settings';
import { socketAddressText } from '@/agent/config/socket-address';
import type { AgentModule } from '@/agent/platform/agent-module';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { Job } from '@/common/base/job';
import { hasToken } from '../http-port/access-control';
import { readPortSecrets } from '../http-port/port-secrets';
import { CALL_LIMITS } from '../local/http-call';
import { CHANNELS, type EventSources, subscribe } from './event-sources';

const CONNECTIONS_MAX = 64;
/** A client with more unsent data is disconnected, so it never misses events silently. */
const BUFFERED_BYTES_MAX = 512 * 1_024;
const PING_MS = 30_000;

export interface EventStreamDeps extends EventSources {
  readonly clock: Clock;
  readonly config: Pick<ModuleConfig, 'websocket'>;
}

interface Client {
  readonly channels: readonly string[];
  isResponsive: boolean;
}

/** @throws {AppError} INVALID for unusable secrets, or the system error if the port is unavailable */
export async function startEventStream(deps: EventStreamDeps): Promise<AgentModule> {
  const { address, port, origins } = deps.config.websocket;
  const { token, tls } = readPortSecrets(deps.config.websocket, 'websocket');
  if (token === undefined) {
    const fix = 'Create one with "openssl rand -hex 24"';
    throw new AppError('INVALID', `websocket.tokenFile must name a file with a token. ${fix}.`);
  }
  const counters = { events: 0, rejected: 0, malformed: 0, slowClients: 0 };
  const clients = new Map<WebSocket, Client>();
  const sockets = new WebSocketServer({ noServer: true, maxPayload: 1_024, autoPong: false });
  const limits = { ...CALL_LIMITS, connectionsCheckingInterval: 2_000 };
  const server = tls
    ? (await import('node:https')).createServer({ ...limits, ...tls, handshakeTimeout: 5_000 })
    : createServer(limits);
  server.maxConnections = CONNECTIONS_MAX;

  const refusalOf = ({ headers }: IncomingMessage, query: URLSearchParams) => {
    if (headers.origin !== undefined && !origins.includes(headers.origin)) {
      return [403, 'Origin not allowed. Add it to websocket.origins.'] as const;
    }
    // Browsers cannot set headers on a WebSocket.
    if (!hasToken(headers.authorization ?? `Bearer ${query.get('token') ?? ''}`, token)) {
      return [401, 'Send the token as a Bearer token or as ?token=.'] as const;
    }
    const isKnown = channelsOf(query).every((name) => CHANNELS.some((known) => known === name));
    return isKnown ? undefined : ([400, `Unknown channel. Use ${CHANNELS.join(', ')}.`] as const);
  };
  const ifKeepingUp = (client: WebSocket, send: () => void) => {
    if (client.bufferedAmount <= BUFFERED_BYTES_MAX) return send();
    if (clients.delete(client)) counters.slowClients += 1;
    client.terminate();
  };
  const accept = (client: WebSocket, channels: readonly string[]) => {
    const state = { channels, isResponsive: true };
    clients.set(client, state);
    client.on('close', () => clients.delete(client));
    client.on('error', () => counters.malformed++);
    client.on('ping', (data) => ifKeepingUp(client, () => client.pong(data)));
    client.on('pong', () => {
      state.isResponsive = true;
    });
  };

  server.on('request', (_request, response) => {
    counters.rejected += 1;
    response.writeHead(426, { connection: 'close' }).end('This port serves WebSocket only.\n');
  });
  server.on('clientError', (_error, socket) => {
    counters.malformed += 1;
    socket.destroy();
  });
  sockets.on('wsClientError', (_error, socket) => {
    counters.malformed += 1;
    socket.destroy();
  });
  server.on('upgrade', (request: IncomingMessage, socket, head) => {
    socket.on('error', () => undefined);
    const query = new URLSearchParams(request.url?.split('?')[1]);
    const refusal = refusalOf(request, query);
    if (refusal === undefined) {
      sockets.handleUpgrade(request, socket, head, (client) => accept(client, channelsOf(query)));
      return;
    }
    counters.rejected += 1;
    const [status, text] = refusal;
    const response = `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\n\r\n${text}\n`;
    socket.end(response, () => socket.destroy());
  });
  await once(server.listen(port, address), 'listening');
  server.on('error', () => counters.rejected++);

  const unsubscribe = subscribe(deps, (channel, payload) => {
    counters.events += 1;
    const message = JSON.stringify({ channel, payload });
    for (const [client, { channels }] of clients) {
      if (channels.includes(channel)) ifKeepingUp(client, () => client.send(message));
    }
  });
  const ping = async () => {
    for (const [client, state] of clients) {
      if (state.isResponsive) client.ping();
      else client.terminate();
      state.isResponsive = false;
    }
  };
  const onError = () => undefined;
  const pings = new Job({ clock: deps.clock, pauseMs: PING_MS, run: ping, onError }).start();
  return {
    status: () => ({
      state: 'running',
      detail: `ws${tls ? 's' : ''}://${socketAddressText(address, port)}/`,
      counters: { clients: clients.size, ...counters },
    }),
    stop() {
      unsubscribe();
      void pings.stop();
      for (const client of clients.keys()) client.terminate();
      server.close();
      server.closeAllConnections();
    },
  };
}

function channelsOf(query: URLSearchParams): readonly string[] {
  return query.get('channels')?.split(',') ?? CHANNELS;
}
