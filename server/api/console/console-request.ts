import { AppError } from '@/common/base/errors';
import { requestDirect } from '@/common/node/http-client';

export const CONSOLE_USER_HEADER = 'x-opsbro-user';
export const CONSOLE_PATHS = { pid: '/pid', setUpLink: '/set-up-link' } as const;

/** Backups and test restores of large databases are slow. */
const ANSWER_MS_MAX = 6 * 3_600_000;

export interface ConsoleRequest {
  readonly path: string;
  readonly method?: string;
  readonly body?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly timeoutMs?: number;
}

export interface ConsoleResponse {
  readonly status: number;
  readonly body: string;
}

/**
 * Calls the server over its console socket.
 * @throws {AppError} UNREACHABLE, or FORBIDDEN for another OS user
 */
export async function callConsole(
  socketPath: string,
  { path, method = 'GET', body, headers = {}, timeoutMs = ANSWER_MS_MAX }: ConsoleRequest,
): Promise<ConsoleResponse> {
  const options = { method, headers, body, timeoutMs, bytesMax: Number.POSITIVE_INFINITY };
  try {
    const { status, text } = await requestDirect('http://localhost', options, { socketPath, path });
    return { status, body: text };
  } catch (error) {
    throw unreachable(socketPath, error as NodeJS.ErrnoException);
  }
}

/** Whether the socket is missing or stale. */
export function isNotListening(error: unknown): boolean {
  const cause = AppError.is(error) ? (error.cause as NodeJS.ErrnoException | undefined) : undefined;
  return cause?.code === 'ENOENT' || cause?.code === 'ECONNREFUSED';
}

function unreachable(socketPath: string, error: NodeJS.ErrnoException): AppError {
  if (error.code === 'EACCES' || error.code === 'EPERM') {
    return new AppError(
      'FORBIDDEN',
      `The server at ${socketPath} belongs to another user; run this as that user or as root, or use a token with "opsbro login URL".`,
      { cause: error },
    );
  }
  return new AppError(
    'UNREACHABLE',
    `No server is running at ${socketPath}; start it, or set its data directory with --data. For a server on another host, run "opsbro login URL"; if this host also has a server, then add --remote.`,
    { cause: error },
  );
}
