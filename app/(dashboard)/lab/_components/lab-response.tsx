'use client';
import { ExplanationView } from '@/app/_components/explain/explanation-view';
import { Card } from '@/app/_components/ui/card';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { Skeleton } from '@/app/_components/ui/skeleton';
import type { useEvaluation } from './use-evaluation';

interface LabResponseProps {
  readonly evaluation: ReturnType<typeof useEvaluation>;
  readonly nodeName: string;
}

/** The explained result, an expression error with its position, or a request failure. */
export function LabResponse({ evaluation, nodeName }: LabResponseProps) {
  const { data, error, isPlaceholderData, isFetching } = evaluation;
  if (error !== null) {
    const code = 'data' in error ? (error.data as { code?: string } | null)?.code : undefined;
    return (
      <ErrorCard title={TITLES[code ?? ''] ?? `${nodeName} did not respond`}>
        <pre className="overflow-x-auto font-mono text-small whitespace-pre-wrap">
          {error.message}
        </pre>
      </ErrorCard>
    );
  }
  if (data === undefined) return isFetching ? <Skeleton className="h-32" /> : null;
  return (
    <Card
      title="Result"
      note={
        <>
          on {nodeName}, <RelativeTime atMs={data.atMs} />
        </>
      }
    >
      <div aria-busy={isPlaceholderData} className={isPlaceholderData ? 'opacity-60' : ''}>
        <ExplanationView explanation={data.explanation} />
      </div>
    </Card>
  );
}

/** Keyed by server error code. */
const TITLES: Readonly<Record<string, string>> = {
  BAD_REQUEST: 'Invalid expression',
  TOO_MANY_REQUESTS: 'Too many requests',
  NOT_FOUND: 'Node not found',
  FORBIDDEN: 'The node rejected the request',
};
