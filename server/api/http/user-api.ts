import type { IncomingMessage, ServerResponse } from 'node:http';
import { TRPCError } from '@trpc/server';
import { createHTTPHandler } from '@trpc/server/adapters/standalone';
import type { TRPCRequestInfo } from '@trpc/server/http';
import { type WebSocket, WebSocketServer } from 'ws';
import { AppError } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { PUSH_BYTES_MAX } from '@/common/packs/pack-revision';
import { CALL_BATCH_MAX } from '@/common/protocol/call-batch';
import type { AuthenticatedSession } from '@/server/access/auth/session-lookup';
import { CLIENT_ADDRESS_HEADER } from '@/server/platform/client-address';
import { retryAfter } from '@/server/platform/retry-after';
import type { Context } from '@/server/platform/trpc/context';
import { asTrpcError } from '@/server/platform/trpc/error-codes';
import { BODY_BYTES_MAX } from '@/server/platform/trpc/request-limits';
import { appRouter } from '../app-router';
import type { Services } from '../services';
import { type Handler, pathOf } from './http-server';
import { headersOf } from './request-headers';
import { serveCalls } from './serve-calls';

/** Allows a reconnecting page's burst of requests, but not a flood. */
const MESSAGES_AT_ONCE_MAX = 256;

/** JSON as tRPC frames it on the socket of pages and scripts. */
export const userWire = {
  encode: (message: unknown): string => JSON.stringify(message),

  /** @throws {Error} for invalid JSON or an oversized batch */
  decode(text: string | ArrayBuffer | Uint8Array): unknown {
    if (typeof text !== 'string') throw new Error('expected a text frame, found binary');
    const message: unknown = JSON.parse(text);
    if (Array.isArray(message) && message.length > MESSAGES_AT_ONCE_MAX) {
      throw new Error(`at most ${MESSAGES_AT_ONCE_MAX} messages are allowed per frame`);
    }
    return message;
  },
};

const BASE_PATH = '/api/trpc/';
/** Calls that carry whole packs or values. Unauthorised callers are rejected before unpacking. */
const LARGE_CALLS = new Set([
  'dashboards.save',
  'kv.put',
  'monitors.import',
  'monitors.removeMany',
  'monitors.setPaused',
  'monitors.setSecrets',
  'packs.check',
  'packs.edit',
  'packs.explain',
  'packs.mask',
  'packs.preview',
  'packs.push',
  'packs.saveDraft',
  'packs.setSecret',
  'provisioning.applyFiles',
]);
/** A reconnecting page repeats all its requests. */
const FRAME_BYTES_MAX = 256 * 1024;
/** The deadline for a script's first message, which carries its token. */
const TOKEN_WAIT_MS = 5_000;
/** Maximum unauthenticated sockets. */
const WAITING_MAX = 256;
/** Close code for changed permissions. The client reconnects to learn them. */
const CLOSE_RIGHTS = 4401;

/** The router for users and scripts: over HTTP at `/api/trpc`, over WebSocket at `/ws`. */
export function createUserApi(services: Services, log: Log) {
  // Errors other than AppError are bugs. They are logged, and the caller sees "Internal error".
  const onError = ({ error, path }: { error: TRPCError; path: string | undefined }) => {
    if (error.code === 'INTERNAL_SERVER_ERROR') {
      log.error('procedure failed', { path, reason: error.message, error: error.cause ?? error });
    }
  };

  const answering = (maxBodySize: number): Handler =>
    createHTTPHandler({
      router: appRouter,
      basePath: BASE_PATH,
      createContext: ({ req, res, info }) => httpContext(services, req, res, info),
      responseMeta: ({ errors }) => ({ headers: retryAfter(waitOf(errors)) }),
      maxBodySize,
      maxBatchSize: CALL_BATCH_MAX,
      onError,
    });
  const [plain, large] = [answering(BODY_BYTES_MAX), answering(PUSH_BYTES_MAX)];
  const http: Handler = (request, response) =>
    (isLarge(request) ? large : plain)(request, response);

  const sockets = new WebSocketServer({
    noServer: true,
    maxPayload: FRAME_BYTES_MAX,
    perMessageDeflate: false,
  });
  const waiting = waitForTokens(sockets, services);
  const { requestReconnect } = serveCalls(
    {
      wss: sockets,
      router: appRouter,
      createContext({ req, res, info }) {
        waiting.hasCome(res);
        return socketContext(services, req, res, info);
      },
      keepAlive: { enabled: true, pingMs: 20_000, pongWaitMs: 10_000 },
      onError,
    },
    userWire,
  );

  return { http, sockets, requestReconnect };
}

function isLarge(request: IncomingMessage): boolean {
  const calls = pathOf(request).slice(BASE_PATH.length).split(',');
  return calls.every((call) => LARGE_CALLS.has(call));
}

/** The longest retry delay among a batch of calls. */
function waitOf(errors: readonly TRPCError[]): number | undefined {
  const waits = errors.flatMap(({ cause }) =>
    AppError.is(cause) ? (cause.retryAfterMs ?? []) : [],
  );
  return waits.length === 0 ? undefined : Math.max(...waits);
}

/** Only subscriptions outlive the initial response. They close when their permissions end. */
async function httpContext(
  services: Services,
  request: IncomingMessage,
  response: ServerResponse,
  info: TRPCRequestInfo,
): Promise<Context> {
  const headers = headersOf(request);
  const address = headers.get(CLIENT_ADDRESS_HEADER) ?? '';
  const recognise = () => services.doorkeeper.recognise(headers, address);
  if (info.type !== 'subscription') {
    return { actor: (await translated(recognise))?.actor, address, services };
  }
  const actor = await keep(services, recognise, {
    isOver: () => response.destroyed,
    close: () => response.destroy(),
    onEnd: (ended) => response.once('close', ended),
  });
  return { actor, address, services };
}

/**
 * Pages authenticate by cookie. Without an origin, cookies are ignored to prevent session riding.
 */
async function socketContext(
  services: Services,
  request: IncomingMessage,
  socket: WebSocket,
  { connectionParams }: TRPCRequestInfo,
): Promise<Context> {
  const headers = headersOf(request);
  const address = headers.get(CLIENT_ADDRESS_HEADER) ?? '';
  const given = headers.get('authorization') ?? connectionParams?.authorization;
  const { doorkeeper } = services;
  const recognise = () =>
    given === undefined && headers.has('origin')
      ? doorkeeper.recognise(headers, address)
      : doorkeeper.byToken(given, address);
  const actor = await keep(services, recognise, {
    isOver: () => socket.readyState !== socket.OPEN,
    close() {
      socket.close(CLOSE_RIGHTS, 'permissions changed');
      // Do not wait indefinitely for the close handshake.
      const cancel = services.clock.after(1_000, () => socket.terminate());
      socket.once('close', cancel);
    },
    onEnd: (ended) => socket.once('close', ended),
  });
  // Unauthenticated sockets have no use and would stay open.
  if (actor === undefined) throw new TRPCError({ code: 'UNAUTHORIZED', message: 'Sign in first.' });
  return { actor, address, services, subscriptions: { open: 0 } };
}

/**
 * Authenticates a long-lived connection and closes it when its permissions end. One that closed
 * meanwhile is not registered.
 */
async function keep(
  { connections }: Services,
  recognise: () => Promise<AuthenticatedSession | undefined>,
  connection: {
    readonly isOver: () => boolean;
    readonly close: () => void;
    readonly onEnd: (ended: () => void) => void;
  },
) {
  for (;;) {
    const { changes } = connections;
    const found = await translated(recognise);
    if (found === undefined) return undefined;
    const leave = connections.add({ ...found, close: connection.close }, changes);
    if (leave === undefined) continue;
    if (connection.isOver()) leave();
    else connection.onEnd(leave);
    return found.actor;
  }
}

/** Errors thrown before a procedure is selected bypass the translating middleware. */
async function translated<Result>(work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (cause) {
    if (!AppError.is(cause)) throw cause;
    throw asTrpcError(new TRPCError({ code: 'INTERNAL_SERVER_ERROR', cause }));
  }
}

function waitForTokens(sockets: WebSocketServer, { clock }: Services) {
  const waiting = new Map<WebSocket, () => void>();
  function hasCome(socket: WebSocket): void {
    waiting.get(socket)?.();
    waiting.delete(socket);
  }
  sockets.on('connection', (socket) => {
    if (waiting.size >= WAITING_MAX) return socket.terminate();
    waiting.set(
      socket,
      clock.after(TOKEN_WAIT_MS, () => socket.terminate()),
    );
    socket.once('close', () => hasCome(socket));
  });
  return { hasCome };
}
