'use client';
import Link from 'next/link';
import { CheckNumbers } from '@/app/_components/ui/check-numbers';
import { MaintenanceMark } from '@/app/_components/ui/maintenance-mark';
import { NodeHealth } from '@/app/_components/ui/node-health';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { useNow } from '@/app/_lib/now';
import { sumOfCounts } from '@/common/base/check-counts';
import { formatSeconds, NOT_KNOWN } from '@/common/base/format';
import { collectorsText, type NodeRow, nodeState, REPORT_INTERVAL_MS } from '@/common/fleet/node';
import { NodePanels } from './node-panels';
import { useVitalsHistory } from './use-vitals-history';
import { VITALS_SERIES } from './vitals-history';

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
            <NodeHealth withStatus node={node} />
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
  const history = useVitalsHistory(node.id, VITALS_SERIES, REPORT_INTERVAL_MS);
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
        <span>{node.deviceState === undefined ? `agent ${node.agentVersion}` : 'SNMP device'}</span>
        {sumOfCounts(node.checks) > 0 && (
          <Link
            href={`/nodes/${node.id}/checks`}
            prefetch={false}
            className="relative z-1 inline-flex items-center gap-1 hover:underline"
          >
            checks{' '}
            <CheckNumbers counts={node.checks} handled={node.handledCheckStates} isOld={old} />
          </Link>
        )}
        {node.collectorsFailing > 0 && <span className="text-warning">{collectorsText(node)}</span>}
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
