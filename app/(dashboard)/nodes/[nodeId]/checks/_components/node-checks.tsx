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
import { isProblem } from '@/common/base/check-state';
import { formatPlural } from '@/common/base/format';
import type { NodeCheckRow } from '@/common/monitoring/check-view';
import { NodeCheck } from './node-check';

const REFRESH_MS = 10_000;

interface NodeChecksProps {
  readonly nodeId: string;
  readonly first: readonly NodeCheckRow[];
}

/** A node's checks, problems first. The others are folded. */
export function NodeChecks({ nodeId, first }: NodeChecksProps) {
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
  const { failing = [], passing = [], inapplicable = [] } = Object.groupBy(data, partOf);
  const [unfolded, setUnfolded] = useState({ passing: false, inapplicable: false });
  const shown = [
    ...failing,
    ...(unfolded.passing ? passing : []),
    ...(unfolded.inapplicable ? inapplicable : []),
  ];
  const folds = [
    ['passing', passing.length, 'without a problem'],
    ['inapplicable', inapplicable.length, 'not applicable here'],
  ] as const;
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
      {applying.length === 0 && (
        <EmptyState icon={CircleCheck} title="No checks on this node yet">
          Checks from packs appear within a minute of the agent’s first report.
        </EmptyState>
      )}
      {applying.length > 0 && failing.length === 0 && (
        <p className="px-4 py-3 text-ink-2">No check has reported a problem.</p>
      )}
      {shown.length > 0 && (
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
              <NodeCheck key={row.check} row={row} />
            ))}
          </tbody>
        </Table>
      )}
      <div className="flex flex-wrap gap-2 border-t border-line p-3 empty:hidden">
        {folds.map(
          ([part, count, words]) =>
            count > 0 && (
              <Button
                key={part}
                variant="quiet"
                onClick={() => setUnfolded({ ...unfolded, [part]: !unfolded[part] })}
              >
                {unfolded[part] ? 'Hide' : 'Show'} {formatPlural(count, 'check')} {words}
              </Button>
            ),
        )}
      </div>
    </Card>
  );
}

function partOf({ applies, state, soft }: NodeCheckRow): 'failing' | 'passing' | 'inapplicable' {
  if (!applies) return 'inapplicable';
  return isProblem(state) || soft !== null ? 'failing' : 'passing';
}
