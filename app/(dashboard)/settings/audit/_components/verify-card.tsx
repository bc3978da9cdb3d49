'use client';
import { useQuery } from '@tanstack/react-query';
import { ShieldCheck } from 'lucide-react';
import { Button } from '@/app/_components/ui/button';
import { FormError } from '@/app/_components/ui/form-error';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { StatusIcon } from '@/app/_components/ui/status';
import { useHostCommand } from '@/app/_lib/installation';
import { useTRPC } from '@/app/_lib/trpc';
import type { AuditVerdict } from '@/common/admin/audit';
import { formatPlural } from '@/common/base/format';

/** Checks the audit log for tampering. Runs on demand because it reads the whole log. */
export function VerifyCard() {
  const trpc = useTRPC();
  const command = useHostCommand('opsbro server audit verify');
  const { data, error, isFetching, dataUpdatedAt, refetch } = useQuery(
    trpc.audit.verify.queryOptions(undefined, { enabled: false }),
  );
  return (
    <section
      aria-label="Log integrity"
      className="flex flex-wrap items-center gap-x-4 gap-y-2 rounded-lg border border-line bg-surface px-4 py-3"
    >
      <div role="status" className="min-w-0 flex-1 basis-64">
        {data === undefined ? (
          <p className="text-ink-2">
            Each entry includes the hash of the previous one, so changing, inserting or removing an
            entry breaks the chain. To verify from a terminal:{' '}
            <code className="inline-block">{command}</code>
          </p>
        ) : (
          <Verdict verdict={data} atMs={dataUpdatedAt} />
        )}
        <FormError>{error?.message}</FormError>
      </div>
      <Button icon={ShieldCheck} busy={isFetching} onClick={() => void refetch()}>
        {isFetching ? 'Verifying…' : 'Verify log'}
      </Button>
    </section>
  );
}

function Verdict({ verdict, atMs }: { verdict: AuditVerdict; atMs: number }) {
  const { ok, entries, fault, headMatches, checkedTo } = verdict;
  return (
    <div className="flex items-start gap-2">
      <StatusIcon kind={ok ? 'ok' : 'critical'} className="mt-0.5" />
      <div className="min-w-0 [overflow-wrap:anywhere]">
        <p className={ok ? 'font-medium' : 'font-medium text-critical'}>
          {ok
            ? `Hash chain intact: ${formatPlural(entries, 'entry', 'entries')} verified`
            : 'The log was altered'}
        </p>
        {fault !== null && (
          <p>
            Entry #{fault.seq}: {fault.what}
          </p>
        )}
        {!headMatches && (
          <p>The log is truncated: the latest entries written by this server are missing.</p>
        )}
        <p className="text-small text-ink-3">
          Checked <RelativeTime atMs={atMs} />
          {checkedTo !== '' && `, up to #${checkedTo}`}
          {!ok && '. Compare with a backup and review who has write access to the database.'}
        </p>
      </div>
    </div>
  );
}
