import {
  createTRPCClient,
  getUntypedClient,
  httpLink,
  type TRPCClient,
  TRPCClientError,
} from '@trpc/client';
import superjson from 'superjson';
import { AppError } from '@/common/base/errors';
import type { AppRouter } from '../app-router';
import { consolePath } from './console-path';
import {
  CONSOLE_PATHS,
  CONSOLE_USER_HEADER,
  type ConsoleResponse,
  callConsole,
} from './console-request';

/** The API as commands use it, over the console socket or with a token. */
export interface ApiClient {
  readonly api: TRPCClient<AppRouter>;
  /** Calls a query or mutation by path. */
  call(path: string, input: unknown): Promise<unknown>;
}

export type ConsoleClient = ReturnType<typeof createConsoleClient>;

/**
 * The client that local commands use to reach a data directory's server.
 * @param directory the server's data directory
 * @param user the caller, for the audit log
 */
export function createConsoleClient(directory: string, user: string) {
  const socketPath = consolePath(directory);
  const headers = { [CONSOLE_USER_HEADER]: user, 'content-type': 'application/json' };
  return {
    ...createApiClient((path, body) =>
      callConsole(socketPath, {
        path: `/trpc/${path}`,
        headers,
        ...(body !== undefined && { method: 'POST', body }),
      }),
    ),

    /**
     * The server's PID.
     * @throws {AppError} FORBIDDEN for another OS user
     */
    async pid(): Promise<number> {
      const { body } = await callConsole(socketPath, { path: CONSOLE_PATHS.pid });
      return Number(body);
    },

    /** The setup link for the first account; `undefined` if an account exists. */
    async setUpLink(): Promise<string | undefined> {
      const { status, body } = await callConsole(socketPath, {
        path: CONSOLE_PATHS.setUpLink,
        method: 'POST',
      });
      if (status !== 200) throw new AppError('UNREACHABLE', body.trim());
      return body.trim() === '' ? undefined : body.trim();
    },
  };
}

/** @param send posts the body of a mutation to a procedure's path, or gets a query */
export function createApiClient(
  send: (path: string, body: string | undefined) => Promise<ConsoleResponse>,
): ApiClient {
  const link = httpLink<AppRouter>({
    url: 'http://server',
    transformer: superjson,
    async fetch(url, init) {
      const { pathname, search } = new URL(String(url));
      const sent = init?.method === 'POST' ? String(init.body ?? '') : undefined;
      const { status, body } = await send(`${pathname.slice(1)}${search}`, sent);
      return new Response(body, { status });
    },
  });
  const api = createTRPCClient<AppRouter>({ links: [link] });
  return {
    api,
    async call(path, input) {
      const untyped = getUntypedClient(api);
      // A mutation's input may be secret, and a proxy logs a query's. So POST comes first.
      try {
        return await untyped.mutation(path, input);
      } catch (error) {
        if (errorData(error).code !== 'METHOD_NOT_SUPPORTED') throw error;
        return await untyped.query(path, input);
      }
    },
  };
}

/** The codes of an error that the server returned. */
export function errorData(error: unknown): {
  readonly code?: string;
  readonly reasonCode?: string;
} {
  return (error instanceof TRPCClientError && error.data) || {};
}

/** Converts a failed call to the server's error message, or to a "no server" error. */
export function consoleFailure(error: unknown): unknown {
  if (!(error instanceof TRPCClientError)) return error;
  if (AppError.is(error.cause)) return error.cause;
  return new AppError('CONFLICT', error.message, { cause: error });
}
