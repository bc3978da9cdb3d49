'use client';
import { useQuery } from '@tanstack/react-query';
import { useTRPC } from '@/app/_lib/trpc';
import type { ExplainedGroup } from '@/common/monitoring/detection';
import { Button } from '../ui/button';
import { ErrorCard } from '../ui/error-card';
import { Skeleton } from '../ui/skeleton';
import { ExplanationView } from './explanation-view';

/** Always fetch fresh results, and do not retry an offline node. */
const LIVE = { gcTime: 0, staleTime: 0, retry: false } as const;

interface DetectorDiagnosisProps {
  readonly nodeId: string;
  readonly detector: string;
}

/** Fetches a detector's explanation from the agent. */
export function DetectorDiagnosis({ nodeId, detector }: DetectorDiagnosisProps) {
  const trpc = useTRPC();
  const { data, error, refetch } = useQuery(
    trpc.groups.explain.queryOptions({ nodeId, detector }, LIVE),
  );
  if (error !== null) return <NoAnswer message={error.message} onRetry={() => void refetch()} />;
  if (data === undefined) return <Skeleton className="h-20" />;
  return (
    <div className="flex min-w-0 flex-col gap-3">
      {data.card.reason !== '' && <p className="text-ink-2">{data.card.reason}</p>}
      <ExplanationView explanation={data.condition} />
      <ul className="text-small">
        {data.groups.map((group) => (
          <GivenGroup key={group.text} group={group} />
        ))}
      </ul>
    </div>
  );
}

function GivenGroup({ group: { text, gives, problem } }: { group: ExplainedGroup }) {
  return (
    <li className="py-0.5 [overflow-wrap:anywhere]">
      <code className="font-mono text-ink-2">{text}</code>{' '}
      {problem === '' ? (
        <>
          expands to <code className="font-mono">{gives.join(', ') || 'nothing'}</code>
        </>
      ) : (
        <span className="text-critical">{problem}</span>
      )}
    </li>
  );
}

interface RoleDiagnosisProps {
  readonly nodeId: string;
  readonly role: string;
}

/** Fetches a role's health explanation from the agent. */
export function RoleDiagnosis({ nodeId, role }: RoleDiagnosisProps) {
  const trpc = useTRPC();
  const { data, error, refetch } = useQuery(
    trpc.roles.explain.queryOptions({ nodeId, role }, LIVE),
  );
  if (error !== null) return <NoAnswer message={error.message} onRetry={() => void refetch()} />;
  return data === undefined ? (
    <Skeleton className="h-20" />
  ) : (
    <ExplanationView explanation={data} />
  );
}

function NoAnswer({ message, onRetry }: { message: string; onRetry: () => void }) {
  return (
    <ErrorCard
      title="Failed to load the explanation"
      action={<Button onClick={onRetry}>Try again</Button>}
    >
      {message}
    </ErrorCard>
  );
}
