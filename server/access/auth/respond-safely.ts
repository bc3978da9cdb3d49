import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { retryAfter } from '@/server/platform/retry-after';

type Handler = (request: Request) => Promise<Response>;

const REASON_LENGTH_MAX = 300;
const FRAMES_MAX = 8;

/**
 * Handles unexpected library errors, which the library would dump to stderr with an empty response.
 * Rejected requests do not count as failures; all other errors do.
 */
export function respondSafely(handler: Handler, log: Log): Handler {
  return async (request) => {
    const path = new URL(request.url).pathname;
    try {
      const answer = await handler(request);
      if (answer.status >= 400) logFailure(log, path, answer);
      return answer;
    } catch (error) {
      if (AppError.is(error)) return busy(error);
      log.error('sign-in failed', { path, ...traceOf(error) });
      const message = 'Internal server error. See the server log.';
      return Response.json({ code: 'FAILED', message }, { status: 500 });
    }
  };
}

function logFailure(log: Log, path: string, { status }: Response): void {
  if (status >= 500) log.warn('sign-in unavailable', { path, status });
  else log.debug('refused', { path, status });
}

function busy({ code, message, retryAfterMs }: AppError): Response {
  return Response.json({ code, message }, { status: 503, headers: retryAfter(retryAfterMs) });
}

/**
 * The failure's location and kind, without values. A database error's leading text may quote the
 * statement.
 */
function traceOf(error: unknown) {
  const name = error instanceof Error ? error.name : typeof error;
  const reason = messageOf(error).trim().split('\n').at(-1)?.slice(0, REASON_LENGTH_MAX) ?? '';
  const lines = (error instanceof Error ? (error.stack ?? '') : '').split('\n');
  const frames = lines.filter((line) => /^\s+at /.test(line)).map((line) => line.trim());
  return { name, reason, frames: frames.slice(0, FRAMES_MAX) };
}
