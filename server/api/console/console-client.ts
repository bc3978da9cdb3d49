import { createTRPCClient, getUntypedClient, httpLink, TRPCClientError } from '@trpc/client';
import superjson from 'superjson';
import { AppError } from '@/common/base/errors';
import type { AppRouter } from '../app-router';
import { consolePath } from './console-path';
import {
  CONSOLE_PATHS,
  CONSOLE_USER_HEADER,
  type ConsoleRequest,
  callConsole,
} from './console-request';

export type ConsoleClient = ReturnType<typeof createConsoleClient>;

/**
 * The client that local commands use to reach a data directory's server.
 * @param directory the server's data directory
 * @param user the caller, for the audit log
 */
export function createConsoleClient(directory: string, user: string) {
  const socketPath = consolePath(directory);
  const headers = { [CONSOLE_USER_HEADER]: user };
  const api = createTRPCClient<AppRouter>({
    links: [
      httpLink({
        url: 'http://console/trpc',
        transformer: superjson,
        headers,
        fetch: (url, init) => fetchBySocket(socketPath, String(url), init as FetchInit),
      }),
    ],
  });

  return {
    api,

    /** Calls a query or mutation by path. */
    async call(path: string, input: unknown): Promise<unknown> {
      const untyped = getUntypedClient(api);
      try {
        return await untyped.query(path, input);
      } catch (error) {
        // Safe to retry, because mutations run only on POST.
        if (!isMutation(error)) throw error;
        return await untyped.mutation(path, input);
      }
    },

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

function isMutation(error: unknown): boolean {
  if (!(error instanceof TRPCClientError)) return false;
  return (error.data as { code?: string } | undefined)?.code === 'METHOD_NOT_SUPPORTED';
}

/** Converts a failed call to the server's error message, or to a "no server" error. */
export function consoleFailure(error: unknown): unknown {
  if (!(error instanceof TRPCClientError)) return error;
  if (AppError.is(error.cause)) return error.cause;
  return new AppError('CONFLICT', error.message, { cause: error });
}

interface FetchInit {
  readonly method?: string;
  readonly body?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

async function fetchBySocket(socketPath: string, url: string, init: FetchInit): Promise<Response> {
  const { pathname, search } = new URL(url);
  const { method = 'GET', body, headers = {} } = init;
  const request: ConsoleRequest = {
    path: `${pathname}${search}`,
    method,
    headers,
    ...(body === undefined ? {} : { body }),
  };
  const answer = await callConsole(socketPath, request);
  return new Response(answer.body, { status: answer.status });
}
