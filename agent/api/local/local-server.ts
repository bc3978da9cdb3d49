import { createServer, type IncomingMessage, type Server } from 'node:http';
import { dirname } from 'node:path';
import { AppError } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { isWindows } from '@/common/node/is-windows';
import * as socket from '@/common/node/socket-claim';
import { CALL_LIMITS, readCall, refuse, reply } from './http-call';
import type { LocalApi } from './local-api';
import { createLocalClient } from './local-client';
import { respond } from './local-routes';
import { claimPipe, type PipeClaim } from './windows-pipe';

export interface LocalServer {
  /** Starts serving. Until then, requests get a response that the agent is starting. */
  serve(api: LocalApi): void;
  /** Closes open connections and removes the socket. */
  close(): Promise<void>;
}

/**
 * HTTP on a Unix socket that only its owner may open.
 * @throws {AppError} CONFLICT when another agent holds the socket.
 */
export async function openLocalServer(path: string, log: Log): Promise<LocalServer> {
  let api: LocalApi | undefined;
  let pipe: PipeClaim | undefined;
  const server = createServer(CALL_LIMITS, (request, response) => {
    handle(request, api, pipe)
      .then((body) => reply(response, 200, body))
      .catch((error) => refuse(response, error, log));
  });
  server.maxConnections = 64;
  if (isWindows) {
    pipe = await claimPipe(server, path);
    if (pipe === undefined)
      throw inUse(path, (await createLocalClient(path).holder()) ?? 'another process');
  }
  const release = pipe?.release ?? (await claimSocket(server, path));
  return {
    serve(given) {
      api = given;
    },
    close: () =>
      new Promise((resolve) => {
        release();
        server.close(() => resolve());
        server.closeIdleConnections();
        setImmediate(() => server.closeAllConnections());
      }),
  };
}

async function handle(
  request: IncomingMessage,
  api: LocalApi | undefined,
  pipe: PipeClaim | undefined,
): Promise<unknown> {
  if (isWindows && pipe === undefined) throw new AppError('BUSY', 'The agent is starting.');
  pipe?.admit(request);
  const call = await readCall(request);
  if (api === undefined)
    throw new AppError('BUSY', 'The agent is starting; try again in a second.');
  return respond(api, call);
}

/**
 * Listens on the socket of a data directory, which is also the lock that keeps a second agent out.
 * @throws {AppError} CONFLICT naming the process that holds it.
 */
function claimSocket(server: Server, path: string): Promise<socket.ReleaseSocket> {
  return socket.claimSocket(server, path, {
    holderOf: (at) => createLocalClient(at).holder(),
    heldBy: (holder) => inUse(path, holder),
  });
}

function inUse(path: string, holder: string): AppError {
  return new AppError(
    'CONFLICT',
    `The data directory ${dirname(path)} is in use by ${holder}; stop it with "opsbro agent stop", or choose another directory with --data.`,
  );
}
