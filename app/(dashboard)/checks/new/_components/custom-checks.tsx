'use client';

import { useMutation, useQuery } from '@tanstack/react-query';
import { Trash2 } from 'lucide-react';
import Link from 'next/link';
import { useState } from 'react';
import { PendingNotice } from '@/app/_components/pending-notice';
import { IconButton } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import type { CustomCheckRow } from '@/common/monitoring/custom-check';
import { ruleAlertsText } from './check-preview';

/** The checks that the form has created. */
export function CustomChecks({ first }: { first: readonly CustomCheckRow[] }) {
  const trpc = useTRPC();
  const mayEdit = useMayEdit();
  const [removed, setRemoved] = useState<CustomCheckRow>();
  const { data, refetch } = useQuery(
    trpc.checks.custom.queryOptions(undefined, {
      initialData: [...first],
      gcTime: 0,
      refetchOnMount: 'always',
    }),
  );
  const hasQueries = data.some(({ kind }) => kind === 'query');
  const groups = useQuery(
    trpc.metrics.rules.queryOptions(undefined, { enabled: hasQueries, refetchInterval: 5_000 }),
  ).data;
  const remove = useMutation(
    trpc.packs.removeCheck.mutationOptions({
      onSuccess: () => refetch().then(() => setRemoved(undefined)),
    }),
  );
  const rulesOf = (name: string) =>
    groups?.find(({ file }) => file === `custom/rules/${name}.yaml`)?.rules ?? [];
  return (
    <>
      <PendingNotice pending={remove.data?.pending} />
      {data.length > 0 && (
        <Card flush title="Custom checks">
          <ul>
            {data.map((row) => (
              <li
                key={`${row.kind} ${row.name}`}
                className="flex min-h-11 items-center gap-3 border-line py-1 pr-2 pl-4 not-first:border-t"
              >
                <div className="min-w-0 flex-1 [overflow-wrap:anywhere]">
                  {row.kind === 'node' ? (
                    <Link
                      href={`/checks/custom.${row.name}`}
                      prefetch={false}
                      className="font-medium text-accent hover:underline"
                    >
                      custom.{row.name}
                    </Link>
                  ) : (
                    <span className="font-medium">rules.{row.name}</span>
                  )}
                  {row.kind === 'query' &&
                    rulesOf(row.name).map(({ query, labels, alerts, lastError }) => (
                      <p key={query} className="text-small text-ink-2">
                        {labels.severity} if <code>{query}</code>
                        {' · '}
                        {lastError ? (
                          <span className="text-critical">{lastError}</span>
                        ) : (
                          ruleAlertsText(alerts)
                        )}
                      </p>
                    ))}
                </div>
                {mayEdit && (
                  <IconButton
                    label={`Remove ${row.name}`}
                    icon={Trash2}
                    onClick={() => setRemoved(row)}
                  />
                )}
              </li>
            ))}
          </ul>
        </Card>
      )}
      {removed !== undefined && (
        <ConfirmDialog
          title={`Remove ${removed.name}`}
          does="Remove"
          busy={remove.isPending}
          error={remove.error?.message}
          onConfirm={() => remove.mutate(removed)}
          onClose={() => setRemoved(undefined)}
        >
          The check stops and its alerts resolve. Its file remains in the revision history.
        </ConfirmDialog>
      )}
    </>
  );
}
