import { Card } from '@/app/_components/ui/card';
import { ExactTime } from '@/app/_components/ui/exact-time';
import { StatusIcon, type StatusKind } from '@/app/_components/ui/status';
import type { PastCompliance, PastFleet, PastNode } from '@/common/admin/history-view';
import { PROBLEM_STATES } from '@/common/base/check-counts';
import { formatCount, formatValue } from '@/common/base/format';
import { scoreOf, scorePercent } from '@/common/compliance/compliance-view';
import type { TimelineEntry } from '@/common/fleet/timeline';
import { EventIcon } from '../event-icon';
import { HistoryFrame } from './history-frame';
import { HistoryNodeTable } from './history-node-table';

interface HistoryOverviewProps {
  readonly fleet: PastFleet;
  readonly compliance: PastCompliance;
  /** The latest events before the snapshot, newest first. */
  readonly events: readonly TimelineEntry[];
}

/** A fleet snapshot: totals, problems and preceding events. */
export function HistoryOverview({ fleet, compliance, events }: HistoryOverviewProps) {
  const { nodes, atMs, sinceMs } = fleet;
  const needy = nodes.filter(needsAttention);
  return (
    <HistoryFrame
      title="Overview"
      path="/"
      atMs={atMs}
      sinceMs={sinceMs}
      isKnown={nodes.length > 0}
    >
      <Numbers nodes={nodes} compliance={compliance} />
      <div className="grid items-start gap-5 xl:grid-cols-[minmax(0,1fr)_23rem]">
        {needy.length === 0 ? (
          <Card title="Needed attention">All nodes were up and no checks were failing.</Card>
        ) : (
          <HistoryNodeTable title="Needed attention" nodes={needy} atMs={atMs} />
        )}
        <Card flush title="Preceding events">
          <ol className="py-1.5">
            {events.map((event) => (
              <li key={event.id} className="flex items-start gap-2.5 px-4 py-1.5">
                <EventIcon kind={event.kind} />
                <p className="min-w-0 flex-1 [overflow-wrap:anywhere]">
                  <span className="font-medium">{event.nodeName}</span> {event.text}
                  <ExactTime atMs={event.atMs} className="block text-small text-ink-3" />
                </p>
              </li>
            ))}
          </ol>
        </Card>
      </div>
    </HistoryFrame>
  );
}

function needsAttention({ standing, checks }: PastNode): boolean {
  return ['down', 'stale'].includes(standing) || PROBLEM_STATES.some((state) => checks[state] > 0);
}

function Numbers({
  nodes,
  compliance,
}: Pick<HistoryOverviewProps, 'compliance'> & Pick<PastFleet, 'nodes'>) {
  const live = nodes.filter(({ standing }) => standing === 'live').length;
  const sum = (state: 'critical' | 'warning') =>
    nodes.reduce((total, { checks }) => total + checks[state], 0);
  const percent = scorePercent(scoreOf(compliance.counts));
  const cells: readonly [string, string, StatusKind | undefined][] = [
    ['Live nodes', `${formatCount(live)} / ${formatCount(nodes.length)}`, undefined],
    ['Critical checks', formatCount(sum('critical')), sum('critical') > 0 ? 'critical' : undefined],
    ['Warnings', formatCount(sum('warning')), sum('warning') > 0 ? 'warning' : undefined],
    ['Compliant rules', formatValue(percent, 'percent'), undefined],
  ];
  return (
    <dl className="grid grid-cols-2 gap-px overflow-hidden rounded-lg border border-line bg-line lg:grid-cols-4">
      {cells.map(([label, text, kind]) => (
        <div key={label} className="bg-surface px-4 py-3">
          <dt className="text-small text-ink-3">{label}</dt>
          <dd className="mt-1 flex items-center gap-2 text-title font-medium">
            <span className="min-w-0 flex-1 truncate">{text}</span>
            {kind !== undefined && <StatusIcon kind={kind} className="size-5" />}
          </dd>
        </div>
      ))}
    </dl>
  );
}
