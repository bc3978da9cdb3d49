'use client';
import { useQuery } from '@tanstack/react-query';
import { counterOf } from '@/app/_components/counter';
import { useSummary } from '@/app/_components/problem-summary';
import { Card } from '@/app/_components/ui/card';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { StatusIcon, type StatusKind } from '@/app/_components/ui/status';
import { useTRPC } from '@/app/_lib/trpc';
import { useConnectionLost } from '@/app/_lib/use-connection-lost';
import type { IncidentRow } from '@/common/alerting/incident';
import { sourceOfCheck } from '@/common/alerting/problem-sources';
import type { CheckProblem } from '@/common/base/check-counts';
import { formatPlural } from '@/common/base/format';
import type { Attention, NodeCounts, NodeRow } from '@/common/fleet/node';
import { attentionOf } from '@/common/monitoring/attention';
import { SEVERITY_STATUS } from '../alerts/_components/severity-status';
import { AttentionLine, AttentionSection } from './attention-section';
import { Handled, HandledMark, useOpenIncidents } from './handled';
import { noProblemsText } from './prepare-attention';

interface Cause {
  readonly status: StatusKind;
  readonly title: string;
  /** Link to the full list. */
  readonly href: string;
}

/** Worst first. */
const CAUSES: Readonly<Record<Attention['kind'], Cause>> = {
  'node-quarantined': {
    status: 'critical',
    title: 'Quarantined',
    href: '/settings/enrolment',
  },
  'node-down': { status: 'critical', title: 'Down', href: '/nodes?state=down' },
  'node-stale': { status: 'stale', title: 'No data', href: '/nodes?state=stale' },
  'check-critical': {
    status: 'critical',
    title: 'Critical checks',
    href: '/checks?state=critical',
  },
  'check-warning': {
    status: 'warning',
    title: 'Checks with a warning',
    href: '/checks?state=warning',
  },
  'check-unknown': {
    status: 'unknown',
    title: 'Checks in unknown state',
    href: '/checks?state=unknown,stale',
  },
  'node-pending': {
    status: 'pending',
    title: 'Awaiting approval',
    href: '/settings/enrolment',
  },
  'node-unreporting': {
    status: 'stale',
    title: 'Up, not reporting',
    href: '/nodes?state=unreporting',
  },
  'clock-skew': { status: 'warning', title: 'Clock skew', href: '/nodes' },
  'collectors-failing': { status: 'warning', title: 'Collectors without data', href: '/nodes' },
};

interface NeedsAttentionProps {
  readonly nodes: readonly NodeRow[];

  readonly counts: NodeCounts;
  /** Grouped by check. */
  readonly problems: readonly CheckProblem[];
  readonly nowMs: number;
}

/**
 * Problems grouped by cause, so ten nodes behind a failed switch appear as one item. Derived from
 * the displayed rows, so it stays consistent when the server is unreachable.
 */
export function NeedsAttention({ nodes, counts, problems, nowMs }: NeedsAttentionProps) {
  const attention = attentionOf(nodes, problems, nowMs);
  const serverProblems = useServerProblems();
  const { incidents, isCut } = useOpenIncidents();
  const outside = incidents.filter(({ node, check }) => {
    const source = sourceOfCheck(check ?? '');
    if (source === 'backup' || source === 'sample-store') return serverProblems.length === 0;
    return node === null || source !== undefined;
  });
  const isClear = Object.values(useSummary()).every((states) => counterOf(states).failing === 0);
  const lost = useConnectionLost();
  const count = attention.length + serverProblems.length + outside.length;

  return (
    <Card flush title="Needs attention">
      {lost && (
        <p className="flex items-start gap-2 px-4 py-3 text-warning">
          <StatusIcon kind="warning" className="mt-0.5" />
          Connection to the server lost. The current node status is unknown.
        </p>
      )}
      {!lost && count === 0 && !isClear && (
        <p className="px-4 py-3 text-ink-2">Open the counters above to see what is failing.</p>
      )}
      {!lost && count === 0 && isClear && (
        <p className="flex items-start gap-2 px-4 py-3 text-ink-2">
          <StatusIcon kind="ok" className="mt-0.5" />
          {noProblemsText(counts)}
        </p>
      )}
      <AttentionSection
        status="warning"
        title="Server"
        href="/settings/health"
        items={serverProblems}
        keyOf={(problem) => problem}
      >
        {(problem) => (
          <AttentionLine href="/settings/health">
            <span className="[overflow-wrap:anywhere]">{problem}</span>
          </AttentionLine>
        )}
      </AttentionSection>
      <ExternalAlerts incidents={outside} isCut={isCut} />
      {Object.entries(CAUSES).map(([of, cause]) => (
        <AttentionSection
          key={of}
          {...cause}
          items={attention.filter(({ kind }) => kind === of)}
          keyOf={({ check, nodeId }) => check ?? nodeId}
        >
          {(item) =>
            item.check === null ? (
              <NodeLine item={item} incidents={incidents} />
            ) : (
              <CheckLine
                item={item}
                output={problems.find(({ check }) => check === item.check)?.output}
                incidents={incidents}
              />
            )
          }
        </AttentionSection>
      ))}
    </Card>
  );
}

/** Server health problems, such as an outdated backup. Matches the status dot on every page. */
function useServerProblems(): readonly string[] {
  const trpc = useTRPC();
  const { data } = useQuery(trpc.health.server.queryOptions());
  return data?.problems ?? [];
}

interface LineProps {
  readonly item: Attention;
  readonly incidents: readonly IncidentRow[];
}

function NodeLine({ item, incidents }: LineProps) {
  const { nodeId, nodeName, sinceMs, text } = item;
  return (
    <AttentionLine
      href={`/nodes/${nodeId}${item.kind === 'collectors-failing' ? '/collectors' : ''}`}
    >
      <span className="max-w-full truncate font-medium">{nodeName}</span>
      <span className="text-small text-ink-3">
        {sinceMs === null ? text : <RelativeTime atMs={sinceMs} />}
      </span>
      <Handled item={item} incidents={incidents} />
    </AttentionLine>
  );
}

/** Links to the check's explanation on the worst affected node. */
function CheckLine({ item, incidents, output }: LineProps & { output: string | undefined }) {
  return (
    <AttentionLine href={`/checks/${item.check}?node=${item.nodeId}`} title={item.text}>
      <span className="line-clamp-2 w-full font-medium [overflow-wrap:anywhere]">{output}</span>
      <span className="max-w-full truncate text-small text-ink-3">
        <span>{item.check}</span>
        {' · '}
        {item.nodes === 1 ? item.nodeName : `${formatPlural(item.nodes, 'node')} not OK`}
        {item.sinceMs !== null && (
          <>
            {' · '}
            <RelativeTime atMs={item.sinceMs} />
          </>
        )}
      </span>
      <Handled item={item} incidents={incidents} />
    </AttentionLine>
  );
}

interface ExternalAlertsProps {
  /** Most severe first. */
  readonly incidents: readonly IncidentRow[];
  /** Whether the list is truncated. */
  readonly isCut: boolean;
}

/** Incidents without a node: monitors, external alerts and failing channels. */
function ExternalAlerts({ incidents, isCut }: ExternalAlertsProps) {
  return (
    <AttentionSection
      status={SEVERITY_STATUS[incidents[0]?.severity ?? 'ok'].kind}
      title="Monitors, rules and other alerts"
      href="/alerts"
      items={incidents}
      isCut={isCut}
      keyOf={({ id }) => id}
    >
      {(incident) => (
        <AttentionLine href={`/alerts/${incident.id}`} title={incident.title}>
          <span className="line-clamp-2 font-medium [overflow-wrap:anywhere]">
            {incident.title}
          </span>
          <span className="text-small text-ink-3">
            <RelativeTime atMs={incident.openedMs} />
          </span>
          <HandledMark incident={incident} />
        </AttentionLine>
      )}
    </AttentionSection>
  );
}
