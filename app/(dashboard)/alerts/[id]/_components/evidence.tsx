'use client';

import { useQuery } from '@tanstack/react-query';
import { Card } from '@/app/_components/ui/card';
import { FormError } from '@/app/_components/ui/form-error';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { useTRPC } from '@/app/_lib/trpc';
import { TopProcesses } from '@/app/(dashboard)/nodes/[nodeId]/_components/top-processes';
import type { EvidenceSummary } from '@/common/monitoring/check-evidence';

interface EvidenceProps {
  readonly evidence: EvidenceSummary;
  readonly mayReadLogs: boolean;
}

/** What the agent captured at the failure. */
export function Evidence({
  evidence: { id, atMs, processes, hasLog },
  mayReadLogs,
}: EvidenceProps) {
  return (
    <section aria-label="Evidence" className="flex flex-col gap-2">
      <p className="text-small text-ink-3">
        Captured at the failure, <RelativeTime atMs={atMs} />
      </p>
      {processes !== null && (
        <div className="grid grid-cols-1 items-start gap-5 md:grid-cols-2">
          <TopProcesses collectors={[{ collector: 'processes', facts: processes }]} />
        </div>
      )}
      {hasLog && (
        <Card title="Log lines">
          {mayReadLogs ? (
            <CapturedLog evidenceId={id} />
          ) : (
            <p className="text-ink-2">
              Reading logs needs the operator role and the Run commands permission. An admin can
              grant both in Settings → Users.
            </p>
          )}
        </Card>
      )}
    </section>
  );
}

function CapturedLog({ evidenceId }: { readonly evidenceId: string }) {
  const trpc = useTRPC();
  // The lines never change, and each read is audited.
  const { data, error } = useQuery(
    trpc.exec.capturedLog.queryOptions({ evidenceId }, { staleTime: Number.POSITIVE_INFINITY }),
  );
  if (error !== null) return <FormError>{error.message}</FormError>;
  if (data === undefined) return <p className="text-ink-3">Loading…</p>;
  return (
    <div className="text-small [overflow-wrap:anywhere]">
      <p className="mb-2 text-ink-3">{data.source}</p>
      <pre className="font-mono whitespace-pre-wrap">{data.lines.join('\n')}</pre>
    </div>
  );
}
