'use client';
import { useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import { CheckNumbers } from '@/app/_components/ui/check-numbers';
import { MaintenanceMark } from '@/app/_components/ui/maintenance-mark';
import { NodeHealth } from '@/app/_components/ui/node-health';
import { NodeStatus } from '@/app/_components/ui/node-status';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { shownNowMs, useNow } from '@/app/_lib/now';
import { useTRPCClient } from '@/app/_lib/trpc';
import { sumOfCounts } from '@/common/base/check-counts';
import { formatPlural, formatSeconds, NOT_KNOWN } from '@/common/base/format';
import { type NodeRow, nodeState, REPORT_INTERVAL_MS } from '@/common/fleet/node';
import { NodePanels } from './node-panels';
import { VITALS_SERIES, type VitalsHistory, vitalsHistory } from './vitals-history';

const HISTORY_MS = 15 * 60_000;

/** A node's last 15 minutes, one bucket per report; undefined while loading. */
function useVitalsHistory(nodeId: string): VitalsHistory | undefined {
  const api = useTRPCClient();
  const paused = usePausedAtMs() !== null;
  const { data } = useQuery({
    queryKey: ['vitals-history', nodeId],
    queryFn: async ({ signal }) => {
      const toMs = shownNowMs();
      const range = await api.metrics.range.query(
        {
          nodeId,
          fromMs: toMs - HISTORY_MS,
          toMs,
          points: HISTORY_MS / REPORT_INTERVAL_MS,
          select: [...VITALS_SERIES],
        },
        { signal },
      );
      return vitalsHistory(range);
    },
    refetchInterval: paused ? false : REPORT_INTERVAL_MS,
  });
  return data;
}

/** A node's current and recent activity, for small fleets. */
export function NodeCard({ node }: { node: NodeRow }) {
  return (
    <article className="relative min-w-0 overflow-hidden rounded-lg border border-line bg-surface transition-colors has-[h2_a:hover]:border-line-strong">
      <header className="flex items-start gap-3 px-4 py-3">
        <div className="min-w-0 flex-1">
          <h2 className="truncate font-medium">
            <Link href={`/nodes/${node.id}`} className="after:absolute after:inset-0">
              {node.name}
            </Link>
          </h2>
          <p className="truncate text-small text-ink-3">{describe(node)}</p>
        </div>
        <div className="flex flex-col items-end">
          <span className="flex flex-wrap justify-end gap-x-3">
            <NodeHealth node={node} />
            <NodeStatus signs={node} />
          </span>
          <MaintenanceMark maintenance={node.maintenance} />
          {node.lastReportMs !== null && (
            <RelativeTime atMs={node.lastReportMs} className="relative z-1 text-small text-ink-3" />
          )}
        </div>
      </header>
      {node.admission === 'active' && <Activity node={node} />}
    </article>
  );
}

/** For admitted nodes only; others are not expected to report. */
function Activity({ node }: { node: NodeRow }) {
  const history = useVitalsHistory(node.id);
  const old = useNow((nowMs) => nodeState(node, nowMs) !== 'live');
  return (
    <>
      <NodePanels nodeId={node.id} vitals={node.vitals} history={history} old={old} />
      <footer className="flex flex-wrap gap-x-5 gap-y-1 border-t border-line px-4 py-2.5 text-small text-ink-3">
        <span>
          up{' '}
          {node.vitals.uptimeSeconds === null
            ? NOT_KNOWN
            : formatSeconds(node.vitals.uptimeSeconds)}
        </span>
        <span>agent {node.agentVersion}</span>
        {sumOfCounts(node.checks) > 0 && (
          <Link
            href={`/nodes/${node.id}/checks`}
            prefetch={false}
            className="relative z-1 inline-flex items-center gap-1 hover:underline"
          >
            checks <CheckNumbers counts={node.checks} isOld={old} />
          </Link>
        )}
        {node.collectorsFailing > 0 && (
          <span className="text-warning">
            {formatPlural(node.collectorsFailing, 'failing collector', 'failing collectors')}
          </span>
        )}
        {history !== undefined && (
          <span className="ml-auto">last {formatSeconds(history.spanMs / 1_000)}</span>
        )}
      </footer>
    </>
  );
}

function describe({ hostname, name, os, groups }: NodeRow): string {
  return [hostname === name ? '' : hostname, os ?? '', ...groups].filter(Boolean).join(' · ');
}
