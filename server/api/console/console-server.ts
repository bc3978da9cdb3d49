import { createServer, type IncomingMessage } from 'node:http';
import { userInfo } from 'node:os';
import type { TRPCError } from '@trpc/server';
import { createHTTPHandler } from '@trpc/server/adapters/standalone';
import { AppError } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { claimSocket } from '@/common/node/socket-claim';
import { PUSH_BYTES_MAX } from '@/common/packs/pack-revision';
import type { Actor } from '@/server/platform/actor';
import { appRouter } from '../app-router';
import { sendText } from '../http/responses';
import type { Services } from '../services';
import { consoleActor } from './console-actor';
import { consolePath, SOCKET_PATH_BYTES_MAX } from './console-path';
import { CONSOLE_PATHS, CONSOLE_USER_HEADER, callConsole, isNotListening } from './console-request';

export interface ConsoleServerDeps {
  readonly services: Services;
  /** The server's data directory. */
  readonly directory: string;
  readonly log: Log;
  /** The setup link for the first account; undefined if an account exists. */
  readonly setUpLink: () => Promise<string | undefined>;
}

export interface ConsoleServer {
  close(): Promise<void>;
}

const CONNECTIONS_MAX = 32;
const ASK_MS_MAX = 5_000;

/**
 * Serves the router on a Unix socket for root and the server's user. They have full access, since
 * they can read its files.
 * @throws {AppError} CONFLICT if another server uses the data directory
 */
export async function openConsoleServer(deps: ConsoleServerDeps): Promise<ConsoleServer> {
  const { services, directory, log } = deps;
  const path = consolePath(directory);
  if (Buffer.byteLength(path) > SOCKET_PATH_BYTES_MAX) {
    log.warn('console disabled: socket path too long', { path });
    return { close: async () => undefined };
  }
  const api = createHTTPHandler({
    router: appRouter,
    basePath: '/trpc/',
    createContext: async ({ req }) => ({ actor: actorOf(req), address: '', services }),
    maxBodySize: PUSH_BYTES_MAX,
    onError({ error, path: procedure }: { error: TRPCError; path: string | undefined }) {
      if (error.code !== 'INTERNAL_SERVER_ERROR') return;
      log.error('procedure failed', { path: procedure, reason: error.message, error });
    },
  });
  const server = createServer(
    { maxHeaderSize: 8_192, headersTimeout: 5_000 },
    (request, response) => {
      const { url = '', method } = request;
      if (url.startsWith('/trpc/')) return api(request, response);
      if (url === CONSOLE_PATHS.pid) return sendText(response, 200, String(process.pid));
      if (url !== CONSOLE_PATHS.setUpLink || method !== 'POST') {
        return sendText(response, 404, 'Not found.');
      }
      deps.setUpLink().then(
        (link) => sendText(response, 200, link ?? ''),
        () => sendText(response, 500, 'Internal server error. See the server log.'),
      );
    },
  );
  server.maxConnections = CONNECTIONS_MAX;
  // A backup request responds only on completion.
  server.requestTimeout = 0;
  const release = await claimSocket(server, path, {
    holderOf: pidAt,
    heldBy: (holder) =>
      new AppError(
        'CONFLICT',
        `The data directory ${directory} is in use by ${holder}; stop it, or choose another data directory with --data.`,
      ),
  });
  return {
    close: () =>
      new Promise((resolve) => {
        release();
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

async function pidAt(path: string): Promise<string | undefined> {
  try {
    const { body } = await callConsole(path, { path: CONSOLE_PATHS.pid, timeoutMs: ASK_MS_MAX });
    return `the server with pid ${body.trim()}`;
  } catch (error) {
    return isNotListening(error) ? undefined : 'another process';
  }
}

function actorOf({ headers }: IncomingMessage): Actor {
  const header = headers[CONSOLE_USER_HEADER];
  const isName = typeof header === 'string' && /^[\w.@-]+$/.test(header);
  return consoleActor(isName ? header : userInfo().username);
}
