'use client';

import { useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import { type ReactElement, useState } from 'react';
import { Badge } from '@/app/_components/ui/badge';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { ExactTime } from '@/app/_components/ui/exact-time';
import { FormError } from '@/app/_components/ui/form-error';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { useTRPC } from '@/app/_lib/trpc';
import {
  hostNamesText,
  hostsText,
  type PatchRunRow,
  runTitle,
  updatesText,
} from '@/common/patching/patch-run';
import { RunStatus } from './patch-status';

const SHOWN = 5;
const REFRESH_MS = 5_000;

/** Renders nothing before the first run. */
export function RunList(): ReactElement | null {
  const [showsAll, setShowsAll] = useState(false);
  const { data: runs = [], error } = useQuery(
    useTRPC().patches.list.queryOptions(undefined, { refetchInterval: REFRESH_MS }),
  );
  if (runs.length === 0) return error && <FormError>{error.message}</FormError>;
  const shown = runs.filter((run, at) => showsAll || at < SHOWN || isOpen(run));
  const more = (
    <Button variant="quiet" onClick={() => setShowsAll(true)}>
      Show all {runs.length}
    </Button>
  );
  return (
    <Card title="Runs and schedules" flush actions={shown.length < runs.length ? more : undefined}>
      <Table caption="Patch runs" className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0">
        <TableHead columns={['Run', 'Status', 'Updates', 'Targets', 'Hosts', 'Time']} />
        <tbody>
          {shown.map((run) => (
            <tr key={run.id} className="[overflow-wrap:anywhere] hover:bg-hover/60">
              <RowTh className="font-medium whitespace-nowrap">
                <Link href={`/updates/${run.id}`} className="text-accent hover:underline">
                  {runTitle(run)}
                </Link>
              </RowTh>
              <Td>
                <RunStatus run={run} />{' '}
                {run.warnings?.[0] && (
                  <Badge>
                    <span className="text-warning">Review settings</span>
                  </Badge>
                )}
              </Td>
              <Td label="Updates">{updatesText(run.plan.updates)}</Td>
              <Td label="Targets" className="font-mono text-small">
                {run.plan.targets}
              </Td>
              <Td>
                {hostsText(run)}
                <span className="block text-small text-ink-3">{hostNamesText(run)}</span>
              </Td>
              <Td className="text-ink-2">
                {run.nextMs === null ? (
                  <RelativeTime atMs={run.createdMs} />
                ) : (
                  <>
                    Next: <ExactTime atMs={run.nextMs} />
                  </>
                )}
              </Td>
            </tr>
          ))}
        </tbody>
      </Table>
    </Card>
  );
}

function isOpen({ state, counts }: PatchRunRow): boolean {
  return (state !== 'done' && state !== 'cancelled') || counts.failed !== undefined;
}
