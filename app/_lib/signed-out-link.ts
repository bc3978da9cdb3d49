import type { TRPCLink } from '@trpc/client';
import { tap } from '@trpc/server/observable';
import type { AppRouter } from '@/server/api/app-router';
import { isSignedOut } from './query-client';

/** Reports an unauthenticated response to any request. */
export function signedOutLink(onSignedOut: () => void): TRPCLink<AppRouter> {
  return () =>
    ({ op, next }) =>
      next(op).pipe(
        tap({
          error(error) {
            if (isSignedOut(error)) onSignedOut();
          },
        }),
      );
}
