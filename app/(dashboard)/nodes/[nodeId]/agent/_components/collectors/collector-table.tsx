'use client';
import { useQuery } from '@tanstack/react-query';
import { Gauge } from 'lucide-react';
import { useMemo, useState } from 'react';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { LazyDisclosure } from '@/app/_components/ui/lazy-disclosure';
import { StatusBar } from '@/app/_components/ui/status-bar';
import { Table, Th } from '@/app/_components/ui/table';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import { formatCount, formatMs, formatPlural } from '@/common/base/format';
import type { CollectorView } from '@/common/fleet/node';
import {
  byUrgency,
  COLLECTOR_STATUS,
  type Cost,
  costsOf,
} from '../../../_components/prepare-collectors';
import { useCollectors } from '../../../_components/use-collectors';
import { CollectorRow } from './collector-row';

const REFRESH_MS = 10_000;
const NO_COST: Cost = { msPerMinute: 0, sharePercent: null };

interface CollectorTableProps {
  readonly nodeId: string;
  readonly first: readonly CollectorView[];
  /** Whether the user may run collectors. */
  readonly mayRun: boolean;
  /** Lists the working collectors too, and not only those with a problem. */
  readonly isUnfolded: boolean;
}

/** The agent's collectors that have a problem. The others are folded. */
export function CollectorTable({ nodeId, first, mayRun, isUnfolded }: CollectorTableProps) {
  const collectors = useCollectors(nodeId, first);
  useCopyCall({
    title: 'Node collectors',
    path: 'collectors.list',
    type: 'query',
    input: { nodeId },
    onNode: 'opsbro collectors state',
  });
  const [open, setOpen] = useState<ReadonlySet<string>>(new Set());
  const rows = useRows(nodeId, open.size > 0);
  const costs = useMemo(() => costsOf(collectors), [collectors]);
  const totalMs = [...costs.values()].reduce((sum, { msPerMinute }) => sum + msPerMinute, 0);
  const toggle = (name: string) =>
    setOpen((shown) => new Set(shown.has(name) ? without(shown, name) : [...shown, name]));
  const sorted = byUrgency(collectors);
  const working = sorted.filter(({ state }) => state === 'ok' || state === 'pending');
  const inapplicable = sorted.filter(({ state }) => state === 'not-eligible');
  const failing = sorted.filter((view) => !working.includes(view) && !inapplicable.includes(view));
  const table = (caption: string, views: readonly CollectorView[]) => (
    <Table caption={caption} className="max-sm:[&_.wide]:hidden">
      <thead>
        <tr>
          <Th>Collector</Th>
          <Th>Status</Th>
          <Th className="wide">Pack</Th>
          <Th numeric className="wide">
            Interval
          </Th>
          <Th numeric className="wide">
            Last run
          </Th>
          <Th numeric>Cost per run</Th>
          <Th numeric className="wide">
            Share
          </Th>
          <Th numeric className="wide">
            Series
          </Th>
          <Th numeric className="wide">
            Failures
          </Th>
        </tr>
      </thead>
      <tbody>
        {views.map((view) => (
          <CollectorRow
            key={view.collector}
            nodeId={nodeId}
            mayRun={mayRun}
            view={view}
            cost={costs.get(view.collector) ?? NO_COST}
            rows={rows}
            isOpen={open.has(view.collector)}
            onToggle={() => toggle(view.collector)}
          />
        ))}
      </tbody>
    </Table>
  );
  const parts = Object.entries(COLLECTOR_STATUS).flatMap(([name, [kind, word]]) => {
    const count = collectors.filter(({ state }) => state === name).length;
    return name === 'not-eligible' ? [] : { kind, word, count };
  });

  return (
    <Card flush title="Collectors" note={`${formatMs(totalMs)} of run time per minute`}>
      {collectors.length === 0 ? (
        <EmptyState icon={Gauge} title="No collector has run yet">
          Collectors start within ten seconds of the agent and appear here automatically.
        </EmptyState>
      ) : (
        <>
          <StatusBar parts={parts} hasLegend className="p-4" />
          {failing.length > 0 && table('Collectors with a problem', failing)}
          <div className="px-4 py-2">
            <LazyDisclosure
              summary={formatPlural(working.length, 'active collector')}
              open={isUnfolded}
            >
              {table('Node collectors', working)}
            </LazyDisclosure>
            <LazyDisclosure summary={`${formatCount(inapplicable.length)} not applicable`}>
              {table('Collectors that do not apply', inapplicable)}
            </LazyDisclosure>
          </div>
        </>
      )}
    </Card>
  );
}

/** Each series with its last sample, fetched only while a collector is expanded. */
function useRows(nodeId: string, wanted: boolean) {
  const trpc = useTRPC();
  const paused = usePausedAtMs() !== null;
  const { data } = useQuery(
    trpc.metrics.rows.queryOptions(
      { nodeId },
      { enabled: wanted, staleTime: REFRESH_MS, refetchInterval: paused ? false : REFRESH_MS },
    ),
  );
  return data;
}

function without(names: ReadonlySet<string>, name: string): string[] {
  return [...names].filter((other) => other !== name);
}
