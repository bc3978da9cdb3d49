'use client';
import { useQuery } from '@tanstack/react-query';
import { CircleCheck } from 'lucide-react';
import { useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { Table, Th } from '@/app/_components/ui/table';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import { useAlertUpdates } from '@/app/_lib/use-alert-updates';
import { useCheckUpdates } from '@/app/_lib/use-check-updates';
import { checkCountText } from '@/common/base/check-counts';
import { formatPlural } from '@/common/base/format';
import type { NodeCheckRow } from '@/common/monitoring/check-view';
import { NodeCheck } from './node-check';

const REFRESH_MS = 10_000;

interface NodeChecksProps {
  readonly nodeId: string;
  readonly first: readonly NodeCheckRow[];
  readonly mayRun: boolean;
}

/** A node's checks, worst first, with expandable explanations. */
export function NodeChecks({ nodeId, first, mayRun }: NodeChecksProps) {
  const trpc = useTRPC();
  const paused = usePausedAtMs() !== null;
  const { data, error, refetch } = useQuery(
    trpc.checks.onNode.queryOptions(
      { nodeId },
      {
        initialData: [...first],
        staleTime: REFRESH_MS,
        gcTime: 0,
        refetchOnWindowFocus: !paused,
      },
    ),
  );
  useCheckUpdates([nodeId], () => void refetch());
  useAlertUpdates(() => void refetch());
  useCopyCall({
    title: 'Node checks',
    path: 'checks.onNode',
    type: 'query',
    input: { nodeId },
    onNode: 'opsbro monitoring state',
  });
  const applying = data.filter(({ applies }) => applies);
  const pending = applying.filter(({ state }) => state === 'pending');
  const others = data.filter(({ applies }) => !applies);
  const [showsOthers, setShowsOthers] = useState(false);
  const shown = showsOthers ? data : applying;
  return (
    <Card flush title="Checks" note={checkCountText(applying.length, pending.length)}>
      {error !== null && (
        <ErrorCard
          title="Failed to load the checks"
          action={<Button onClick={() => void refetch()}>Try again</Button>}
        >
          {error.message} Showing the last loaded data.
        </ErrorCard>
      )}
      {shown.length === 0 ? (
        <EmptyState icon={CircleCheck} title="No checks on this node yet">
          Checks from packs appear within a minute of the agent’s first report.
        </EmptyState>
      ) : (
        <Table caption="Node checks" className="cards-on-phones">
          <thead>
            <tr>
              <Th>Check</Th>
              <Th>State</Th>
              <Th>Last 24 h</Th>
              <Th>Output</Th>
              <Th>Since</Th>
              <Th numeric>Interval</Th>
            </tr>
          </thead>
          <tbody>
            {shown.map((row) => (
              <NodeCheck key={row.check} row={row} mayRun={mayRun} />
            ))}
          </tbody>
        </Table>
      )}
      {others.length > 0 && (
        <div className="border-t border-line p-3">
          <Button variant="quiet" onClick={() => setShowsOthers(!showsOthers)}>
            {showsOthers ? 'Hide' : 'Show'} {formatPlural(others.length, 'check')} that{' '}
            {others.length === 1 ? 'does' : 'do'} not apply here
          </Button>
        </div>
      )}
    </Card>
  );
}
