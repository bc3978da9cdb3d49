import { QueryCache, QueryClient } from '@tanstack/react-query';
import { TRPCClientError } from '@trpc/client';

export function createQueryClient(): QueryClient {
  return new QueryClient({
    queryCache: createQueryCache(),
    defaultOptions: {
      queries: {
        staleTime: 30_000,
        retry: (failures, error) => failures < 2 && !isRefused(error),
      },
    },
  });
}

/**
 * Server-rendered data is current only when it is first shown. Afterwards, its page has missed live
 * updates, and the cached copy would even hide a newer rendering.
 */
function createQueryCache(): QueryCache {
  const cache = new QueryCache();
  const shown = new WeakSet<object>();
  cache.subscribe(({ type, query }) => {
    const { initialData } = query.options;
    if (typeof initialData !== 'object' || initialData === null) return;
    if (type === 'added' && shown.has(initialData)) query.invalidate();
    if (type === 'observerRemoved' && query.getObserversCount() === 0) {
      shown.add(initialData);
      query.invalidate();
    }
  });
  return cache;
}

/** Whether the error means that the session has ended. */
export function isSignedOut(error: unknown): boolean {
  return statusOf(error) === 401;
}

/** The server rejected the request, so retrying cannot help. */
function isRefused(error: unknown): boolean {
  const status = statusOf(error);
  return status !== undefined && status >= 400 && status < 500;
}

function statusOf(error: unknown): number | undefined {
  if (!(error instanceof TRPCClientError)) return undefined;
  const data: unknown = error.data;
  if (typeof data !== 'object' || data === null || !('httpStatus' in data)) return undefined;
  return typeof data.httpStatus === 'number' ? data.httpStatus : undefined;
}
