'use client';
import { useMutation } from '@tanstack/react-query';
import { Download } from 'lucide-react';
import type { ReactElement } from 'react';
import { Button, ButtonLink } from '@/app/_components/ui/button';
import { FormError } from '@/app/_components/ui/form-error';
import { saveFile } from '@/app/_lib/save-file';
import { useTRPCClient } from '@/app/_lib/trpc';
import type { HistoryFilter } from '@/common/admin/history-entry';
import type { IncidentRow } from '@/common/alerting/incident';
import { historyAsCsv } from './alerts-csv';

/** Links to the noise report, and exports the resolved alerts that match the filter. */
export function AlertActions({ filter }: { readonly filter: HistoryFilter }): ReactElement {
  const client = useTRPCClient();
  const { query, group, nodeId, check, fromMs: sinceMs, untilMs } = filter;
  const { mutate, isPending, error } = useMutation({
    async mutationFn(): Promise<void> {
      const rows: IncidentRow[] = [];
      let after: string | undefined;
      do {
        const wanted = { query, group, nodeId, check, sinceMs, untilMs, after, limit: 200 };
        const page = await client.alerts.history.query(wanted);
        rows.push(...page.rows);
        after = page.next ?? undefined;
      } while (after !== undefined);
      saveFile('alerts.csv', historyAsCsv(rows), 'text/csv');
    },
  });
  return (
    <>
      <FormError>{error?.message}</FormError>
      <ButtonLink href="/alerts/noise" prefetch={false} variant="quiet">
        Noise report
      </ButtonLink>
      {/* The export cannot select by these. */}
      {filter.service === undefined && filter.zone === undefined && (
        <Button icon={Download} variant="quiet" busy={isPending} onClick={() => mutate()}>
          CSV
        </Button>
      )}
    </>
  );
}
