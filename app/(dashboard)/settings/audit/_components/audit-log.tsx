'use client';
import { keepPreviousData, useMutation, useQuery } from '@tanstack/react-query';
import { Download, ScrollText } from 'lucide-react';
import { useQueryStates } from 'nuqs';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { FormError } from '@/app/_components/ui/form-error';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { cx } from '@/app/_lib/cx';
import { saveFile } from '@/app/_lib/save-file';
import { useTRPC, useTRPCClient } from '@/app/_lib/trpc';
import type { AuditPage } from '@/common/admin/audit';
import { auditAsCsv } from './audit-csv';
import { AuditEntry } from './audit-entry';
import { AuditFilter } from './audit-filter';
import { type AuditListQuery, auditParams, auditQueryOf, isAuditFiltered } from './audit-params';
import { VerifyCard } from './verify-card';

interface AuditLogProps {
  readonly first: AuditPage;
  readonly firstQuery: AuditListQuery;
}

const EXPORTED_MAX = 200;

/** All changes with actor, source, and old and new values. */
export function AuditLog({ first, firstQuery }: AuditLogProps) {
  const trpc = useTRPC();
  const [params, setParams] = useQueryStates(auditParams, { history: 'push', scroll: true });
  const query = auditQueryOf(params);
  useCopyCall({
    title: 'Listed audit entries',
    path: 'audit.list',
    type: 'query',
    input: query,
  });
  const isFirst = JSON.stringify(query) === JSON.stringify(firstQuery);
  const { data, error, refetch, isPlaceholderData } = useQuery(
    trpc.audit.list.queryOptions(query, {
      ...(isFirst ? { initialData: first } : {}),
      placeholderData: keepPreviousData,
    }),
  );
  const client = useTRPCClient();
  const saving = useMutation({
    mutationFn: () => client.audit.list.query({ ...query, limit: EXPORTED_MAX }),
    onSuccess: (page) => saveFile('audit.csv', auditAsCsv(page.entries), 'text/csv'),
  });
  const entries = data?.entries ?? [];
  return (
    <>
      <VerifyCard />
      <AuditFilter
        params={params}
        onChange={(change) =>
          void setParams(
            { ...change, before: null },
            { history: change.q === undefined ? 'push' : 'replace' },
          )
        }
      />
      <FormError>{saving.error?.message}</FormError>
      {error !== null && (
        <ErrorCard
          title="Failed to load the log"
          action={<Button onClick={() => void refetch()}>Try again</Button>}
        >
          {error.message} {data !== undefined && 'Showing the last loaded data.'}
        </ErrorCard>
      )}
      <Card
        flush
        title="Changes"
        note={params.before === null ? 'newest first' : 'older entries'}
        actions={
          <Button
            variant="quiet"
            icon={Download}
            disabled={entries.length === 0}
            onClick={() => saving.mutate()}
          >
            Save as CSV
          </Button>
        }
      >
        {entries.length === 0 ? (
          <EmptyState
            icon={ScrollText}
            title={isAuditFiltered(params) ? 'No matching changes' : 'No changes yet'}
            action={
              isAuditFiltered(params) && (
                <Button onClick={() => void setParams(null)}>Clear filters</Button>
              )
            }
          >
            Changes by users, scripts and agents are recorded here in a hash chain.
          </EmptyState>
        ) : (
          <ol className={cx('divide-y divide-line', isPlaceholderData && 'opacity-60')}>
            {entries.map((entry) => (
              <AuditEntry
                key={entry.seq}
                entry={entry}
                onFilter={(change) => void setParams({ ...change, before: null })}
              />
            ))}
          </ol>
        )}
      </Card>
      <nav aria-label="Pages" className="flex gap-2">
        {params.before !== null && (
          <Button onClick={() => void setParams({ before: null })}>Newest</Button>
        )}
        {data?.next != null && (
          <Button onClick={() => void setParams({ before: data.next })}>Older</Button>
        )}
      </nav>
    </>
  );
}
