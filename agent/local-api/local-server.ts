import { createServer, type IncomingMessage } from 'node:http';
import { AppError } from '@/common/errors';
import type { Log } from '@/common/log';
import { CALL_LIMITS, readCall, refuse, reply } from './http-call';
import type { LocalApi } from './local-api';
import { answer } from './local-routes';
import { claimSocket } from './socket-claim';

export interface LocalServer {
  /** Answers from now on; before, callers are told that the agent is starting. */
  serve(api: LocalApi): void;
  /** Ends what is going on and removes the socket. */
  close(): Promise<void>;
}

/**
 * HTTP on a Unix socket that only its owner may open.
 * @throws {AppError} CONFLICT when another agent holds the socket.
 */
export async function openLocalServer(path: string, log: Log): Promise<LocalServer> {
  let api: LocalApi | undefined;
  const server = createServer(CALL_LIMITS, (request, response) => {
    handle(request, api)
      .then((body) => reply(response, 200, body))
      .catch((error) => refuse(response, error, log));
  });
  server.maxConnections = 64;
  const release = await claimSocket(server, path);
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

async function handle(request: IncomingMessage, api: LocalApi | undefined): Promise<unknown> {
  const call = await readCall(request);
  if (api === undefined)
    throw new AppError('BUSY', 'The agent is starting; ask again in a second.');
  return answer(api, call);
}
