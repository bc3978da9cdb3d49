import { AppError, type ErrorCode } from '@/common/base/errors';
import { type HttpResponse, ResponseTooLarge, requestDirect } from '@/common/node/http-client';
import { isWindows } from '@/common/node/is-windows';
import type { Method } from './endpoints';
import type { LocalError } from './http-call';
import { pipeEndpoint } from './windows-pipe';

interface Call {
  readonly method: Method;
  readonly path: string;
  readonly body: string;
  readonly timeoutMs: number;
}

const RESPONSE_BYTES_MAX = 32_000_000;
const TIMEOUTS: readonly string[] = ['AbortError', 'TimeoutError'];

/**
 * Sends one request to the agent's socket.
 * @throws {AppError} the agent's error, or why it cannot be reached
 */
export async function callAgent<Result>(socketPath: string, call: Call): Promise<Result> {
  const { status, text } = await send(socketPath, call);
  const result: unknown = JSON.parse(text);
  if (status < 400) return result as Result;
  const { code, message } = (result as LocalError).error;
  throw new AppError(code as ErrorCode, message);
}

async function send(socketPath: string, { path, ...call }: Call): Promise<HttpResponse> {
  try {
    return await requestDirect(
      'http://localhost',
      { ...call, bytesMax: RESPONSE_BYTES_MAX },
      { socketPath, path, ...(isWindows && pipeEndpoint(socketPath)) },
    );
  } catch (error) {
    if (error instanceof ResponseTooLarge)
      throw new AppError('INVALID', 'The response is too large.');
    throw unreachable(socketPath, error as NodeJS.ErrnoException);
  }
}

function unreachable(socketPath: string, error: NodeJS.ErrnoException) {
  if (error.code === 'EACCES' || error.code === 'EPERM') {
    return new AppError(
      'FORBIDDEN',
      `The agent at ${socketPath} belongs to another user; run this as that user or as root.`,
      { cause: error },
    );
  }
  const why = TIMEOUTS.includes(error.name) ? 'timed out' : 'connection failed';
  return new AppError('UNREACHABLE', `Cannot reach the agent at ${socketPath}: ${why}.`, {
    cause: error,
  });
}

/** The socket is missing, or its process has exited. */
export function isNotRunning(error: unknown): boolean {
  const cause = AppError.is(error) ? (error.cause as NodeJS.ErrnoException | undefined) : undefined;
  return cause?.code === 'ENOENT' || cause?.code === 'ENOTDIR' || cause?.code === 'ECONNREFUSED';
}

/** The agent is running, but did not respond to one request in time. */
export function isTimedOut(error: unknown): boolean {
  return AppError.is(error) && error.cause instanceof Error && TIMEOUTS.includes(error.cause.name);
}
