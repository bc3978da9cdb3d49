import { createLoader, type SearchParams } from 'nuqs/server';
import type { ReactElement } from 'react';
import { z } from 'zod';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { serverApi } from '@/app/_lib/server-api';
import { AppError } from '@/common/base/errors';
import { inputErrors } from '@/server/platform/trpc/input-errors';
import { HistoryFilters } from './history-filters';
import { HistoryList } from './history-list';
import { filterOf, historyParams } from './history-params';

interface HistoryPanelProps {
  readonly searchParams: SearchParams;
  /** On a node's own page. */
  readonly nodeId?: string;
}

const FIRST_ENTRIES = 10;

const readParams = createLoader(historyParams);

/** The history of the fleet, a node, a service or a check. */
export async function HistoryPanel({
  searchParams,
  nodeId,
}: HistoryPanelProps): Promise<ReactElement> {
  const filter = { ...filterOf(readParams(searchParams)), ...(nodeId !== undefined && { nodeId }) };
  const api = await serverApi();
  const first = await api.history.entries({ ...filter, limit: FIRST_ENTRIES }).catch(refusalOf);
  return (
    <>
      <HistoryFilters isOfNode={nodeId !== undefined} />
      {typeof first === 'string' ? (
        <ErrorCard title="Failed to load the history">
          <p className="whitespace-pre-wrap">{first}</p>
        </ErrorCard>
      ) : (
        <HistoryList
          key={JSON.stringify(filter)}
          filter={filter}
          first={first}
          firstLimit={FIRST_ENTRIES}
        />
      )}
    </>
  );
}

/** The message for an invalid filter. */
function refusalOf(error: unknown): string {
  const cause = error instanceof Error ? error.cause : undefined;
  if (AppError.is(cause)) return cause.message;
  if (cause instanceof z.ZodError) return inputErrors(cause);
  throw error;
}
