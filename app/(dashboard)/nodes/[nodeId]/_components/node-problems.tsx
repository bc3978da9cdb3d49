'use client';
import { useQuery } from '@tanstack/react-query';
import dynamic from 'next/dynamic';
import Link from 'next/link';
import { type ReactElement, useState } from 'react';
import { ProblemLine, type ProblemLook } from '@/app/_components/problem-line';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { StatusIcon } from '@/app/_components/ui/status';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useNow } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import { useAlertUpdates } from '@/app/_lib/use-alert-updates';
import { useCheckUpdates } from '@/app/_lib/use-check-updates';
import { useConnectionLost } from '@/app/_lib/use-connection-lost';
import { formatCount, formatPlural } from '@/common/base/format';
import { HEALTH_STATES, lookOf } from '@/common/base/health';
import type { NodeDetail } from '@/common/fleet/node';
import { currentHealth } from '@/common/fleet/node-health';
import type { NodeProblemRow, NodeProblems as Problems } from '@/common/monitoring/node-problem';
import { useNode } from './use-node';

const ProblemActions = dynamic(() =>
  import('./problem-actions').then((module) => module.ProblemActions),
);

/** Collectors and rules change without an event on this page. */
const REFRESH_MS = 10_000;
const SHOWN_AT_FIRST = 10;

interface NodeProblemsProps {
  readonly firstNode: NodeDetail;
  readonly first: Problems;
}

/** Everything that is wrong with a node, each with its actions. */
export function NodeProblems({ firstNode, first }: NodeProblemsProps): ReactElement {
  const { node } = useNode(firstNode);
  const paused = usePausedAtMs() !== null;
  const { data, error, refetch } = useQuery(
    useTRPC().nodes.problems.queryOptions(
      { nodeId: node.id },
      {
        initialData: first,
        staleTime: REFRESH_MS,
        gcTime: 0,
        refetchInterval: !paused && REFRESH_MS,
      },
    ),
  );
  useAlertUpdates(() => void refetch());
  useCheckUpdates([node.id], () => void refetch());
  const [showsAll, setShowsAll] = useState(false);
  const { rows, otherFailingRules } = data;
  const shown = showsAll ? rows : rows.slice(0, SHOWN_AT_FIRST);
  return (
    <Card flush title="Problems" note={rows.length > 0 && formatCount(rows.length)}>
      {error !== null && (
        <p className="px-4 py-3 text-critical">Failed to refresh the problems: {error.message}</p>
      )}
      {rows.length === 0 && error === null && <NoProblems node={node} />}
      <ol className="divide-y divide-line">
        {shown.map((row) => (
          <ProblemLine
            key={`${row.path} ${row.item ?? (row.check === null ? row.title : '')}`}
            look={lookOfRow(row)}
            title={row.title}
            href={row.alert ? `/alerts/${row.alert.id}` : row.path}
            detail={row.check ?? row.text}
            sinceMs={row.sinceMs}
            alert={row.alert}
          >
            <ProblemActions node={node} row={row} />
          </ProblemLine>
        ))}
      </ol>
      {shown.length < rows.length && (
        <div className="border-t border-line p-1">
          <Button variant="quiet" onClick={() => setShowsAll(true)}>
            Show {formatCount(rows.length - shown.length)} more
          </Button>
        </div>
      )}
      {otherFailingRules > 0 && (
        <p className="border-t border-line px-4 py-2 text-small text-ink-3">
          <Link href={`/nodes/${node.id}/compliance`} prefetch={false} className="underline">
            {formatPlural(otherFailingRules, 'compliance rule')}
          </Link>{' '}
          failed the first audit or failed more than a week ago.
        </p>
      )}
    </Card>
  );
}

function lookOfRow(row: NodeProblemRow): ProblemLook {
  if (!row.isOutdated) return lookOf(row);
  return {
    kind: 'stale',
    word:
      row.state === 'needs-setup'
        ? 'Needed set-up'
        : `Was ${HEALTH_STATES[row.state].word.toLowerCase()}`,
    isMuted: true,
  };
}

/** An empty list is only good news if the node has current results. */
function NoProblems({ node }: { readonly node: NodeDetail }): ReactElement {
  const isHealthy = useNow((nowMs) => currentHealth(node, nowMs).state === 'healthy');
  const isKnown = !useConnectionLost() && isHealthy;
  return (
    <p className="flex items-start gap-2 px-4 py-3 text-ink-2">
      <StatusIcon kind={isKnown ? 'ok' : 'pending'} className="mt-0.5" />
      {isKnown
        ? `No problems. ${formatPlural(node.checks.ok, 'check is', 'checks are')} OK.`
        : 'No current results.'}
    </p>
  );
}
