'use client';
import { useMutation, useQuery } from '@tanstack/react-query';
import { Play } from 'lucide-react';
import { logsPath } from '@/app/_lib/logs-path';
import { useTRPC, useTRPCClient } from '@/app/_lib/trpc';
import { useCheckUpdates } from '@/app/_lib/use-check-updates';
import { forgettableService } from '@/common/monitoring/check-traits';
import type { CheckWhy as Why } from '@/common/monitoring/check-view';
import { CheckExplanationView } from './explain/check-explanation';
import { ForgetItemButton } from './forget-item-button';
import { CheckItems } from './items/check-items';
import { Button, ButtonLink } from './ui/button';
import { CheckStatus } from './ui/check-status';
import { ErrorCard } from './ui/error-card';
import { RelativeTime } from './ui/relative-time';
import { Skeleton } from './ui/skeleton';

interface CheckWhyProps {
  readonly nodeId: string;
  readonly check: string;
  /** The item to explain. Default: the worst. */
  readonly item?: string | undefined;
  /** Whether the user may run the check. */
  readonly mayRun: boolean;
}

/** Explains a check's state, from a live evaluation on the node or a stored one. */
export function CheckDiagnosis({ nodeId, check, item, mayRun }: CheckWhyProps) {
  const trpc = useTRPC();
  const client = useTRPCClient();
  const { data, error, refetch, isFetching } = useQuery(
    trpc.checks.explain.queryOptions({ nodeId, check, item }, { gcTime: 0, retry: false }),
  );
  useCheckUpdates([nodeId], () => void refetch());
  const run = useMutation({
    mutationFn: () => client.checks.run.mutate({ nodeId, check }),
    onSettled: () => refetch(),
  });
  if (error !== null && data === undefined) {
    return (
      <ErrorCard
        title="Failed to load the explanation"
        action={<Button onClick={() => void refetch()}>Try again</Button>}
      >
        {error.message}
      </ErrorCard>
    );
  }
  if (data === undefined) return <Skeleton className="h-24 max-sm:h-96" />;
  if (data.isDevice) return <CheckItems nodeId={nodeId} check={check} />;
  const service = forgettableService(data.traits);
  return (
    <div className="flex min-w-0 flex-col gap-3">
      <div className="flex flex-wrap items-start gap-x-3 gap-y-2">
        <p className="min-w-0 flex-1 basis-64 leading-6">
          <CheckStatus state={data.state} />{' '}
          <span className="whitespace-pre-line [overflow-wrap:anywhere]">{data.output}</span>
        </p>
        {['warning', 'critical', 'unknown'].includes(data.state) && (
          <ButtonLink href={logsPath(nodeId, check, item ?? data.worstItem, data.traits)}>
            View logs
          </ButtonLink>
        )}
        {mayRun && service !== undefined && data.state === 'critical' && (
          <ForgetItemButton nodeId={nodeId} item={service} />
        )}
        {mayRun && (
          <Button icon={Play} busy={run.isPending} onClick={() => run.mutate()}>
            Run now
          </Button>
        )}
      </div>
      {run.error !== null && <p className="text-critical">{run.error.message}</p>}
      <CheckItems nodeId={nodeId} check={check} />
      {data.parts.length > 0 ? (
        <CheckExplanationView state={data.state} parts={data.parts} />
      ) : (
        <p className="text-ink-2">
          {data.isLive
            ? 'This check has no expression to explain. Its result comes from a program or is submitted externally.'
            : 'No explanation was stored. Details will be available when the node reconnects.'}
        </p>
      )}
      <Freshness why={data} isFetching={isFetching} />
    </div>
  );
}

function Freshness({ why, isFetching }: { readonly why: Why; readonly isFetching: boolean }) {
  return (
    <p className="text-small text-ink-3" aria-busy={isFetching}>
      {why.isLive ? (
        <>
          Evaluated on the node <RelativeTime atMs={why.atMs} />.
        </>
      ) : (
        <>
          {why.note}{' '}
          {why.parts.length > 0 && 'Showing the explanation stored when the problem started, '}
          {why.parts.length > 0 && <RelativeTime atMs={why.atMs} />}
          {why.parts.length > 0 && '.'}
        </>
      )}
    </p>
  );
}
