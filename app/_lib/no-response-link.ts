import { TRPCClientError, type TRPCLink } from '@trpc/client';
import { observable } from '@trpc/server/observable';
import type { AppRouter } from '@/server/api/app-router';
import { NO_RESPONSE } from './auth-request';

/**
 * Replaces transport errors with a readable message. Pages display messages verbatim, and browsers
 * report `Failed to fetch`, or a JSON parse error for a proxy's error page.
 */
export const noResponseLink: TRPCLink<AppRouter> =
  () =>
  ({ op, next }) =>
    observable((observer) =>
      next(op).subscribe({
        next: (value) => observer.next(value),
        error: (error) => observer.error(isAnswer(error) ? error : noAnswer(error)),
        complete: () => observer.complete(),
      }),
    );

/** Server errors have a `shape`. Aborted calls are not transport failures. */
function isAnswer({ shape, cause }: TRPCClientError<AppRouter>): boolean {
  return shape !== undefined || cause?.name === 'AbortError';
}

function noAnswer(cause: TRPCClientError<AppRouter>): TRPCClientError<AppRouter> {
  return new TRPCClientError(NO_RESPONSE, { cause });
}
