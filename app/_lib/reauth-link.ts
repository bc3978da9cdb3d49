import { TRPCClientError, type TRPCLink } from '@trpc/client';
import { observable, type Unsubscribable } from '@trpc/server/observable';
import type { AppRouter } from '@/server/api/app-router';

/**
 * Transparently retries a call after the required reauthentication, preserving form input.
 * @param requestReauth resolves to whether the user reauthenticated
 */
export function reauthLink(requestReauth: () => Promise<boolean>): TRPCLink<AppRouter> {
  return () =>
    ({ op, next }) =>
      observable((observer) => {
        let ended = false;
        async function repeat(refused: TRPCClientError<AppRouter>): Promise<void> {
          const given = await requestReauth();
          if (ended) return;
          if (given) running = next(op).subscribe(observer);
          else observer.error(refused);
        }
        let running: Unsubscribable = next(op).subscribe({
          next: (value) => observer.next(value),
          error: (error) => (needsReauth(error) ? void repeat(error) : observer.error(error)),
          complete: () => observer.complete(),
        });
        return () => {
          ended = true;
          running.unsubscribe();
        };
      });
}

/** Uses the error's code, not its message. */
function needsReauth(error: unknown): boolean {
  if (!(error instanceof TRPCClientError)) return false;
  const data: unknown = error.data;
  return (
    typeof data === 'object' && data !== null && 'reason' in data && data.reason === 'prove-again'
  );
}
