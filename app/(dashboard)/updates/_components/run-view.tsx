'use client';

import { useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import type { ReactElement } from 'react';
import { Card } from '@/app/_components/ui/card';
import { ExactTime } from '@/app/_components/ui/exact-time';
import { FormError } from '@/app/_components/ui/form-error';
import { PageHeader } from '@/app/_components/ui/page-header';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { WarningList } from '@/app/_components/ui/warning-list';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import { recurrenceWarnings } from '@/common/alerting/recurrence-warnings';
import { shownCounts } from '@/common/patching/patch-gaps';
import { outlookOf } from '@/common/patching/patch-halt';
import {
  countsText,
  isSchedule,
  type PatchRunView,
  planText,
  runTitle,
  windowText,
} from '@/common/patching/patch-run';
import { HostRow } from './host-row';
import { RunStatus } from './patch-status';
import { RunAction } from './run-action';

const REFRESH_MS = 2_000;
const TRAIL = [{ href: '/updates', label: 'Updates' }];

export function RunView({ id }: { id: number }): ReactElement {
  const mayEdit = useMayEdit();
  const { data: run, error } = useQuery(
    useTRPC().patches.get.queryOptions(
      { id },
      { retry: false, refetchInterval: ({ state }) => state.data?.state !== 'done' && REFRESH_MS },
    ),
  );
  useCopyCall({ title: 'This patch run', path: 'patches.get', type: 'query', input: { id } });
  if (run === undefined) {
    return (
      <>
        <PageHeader title={`Patch run ${id}`} trail={TRAIL} />
        {error ? <FormError>{error.message}</FormError> : <Skeleton className="h-40" />}
      </>
    );
  }
  const { state, counts, hosts } = run;
  return (
    <>
      <PageHeader
        title={runTitle(run)}
        trail={TRAIL}
        note={planText(run.plan)}
        actions={
          mayEdit && (
            <>
              {state === 'stopped' && counts.failed === undefined && (
                <RunAction action="resume" id={id} />
              )}
              {(state !== 'done' || isSchedule(run)) && state !== 'cancelled' && (
                <RunAction action={isSchedule(run) ? 'unschedule' : 'cancel'} id={id} />
              )}
            </>
          )
        }
      />
      {error && <FormError>{`This page may be outdated: ${error.message}`}</FormError>}
      <Summary run={run} />
      {hosts.length > 0 && (
        <Card title="Hosts" note={countsText(shownCounts(hosts))} flush>
          <ol className="divide-y divide-line">
            {hosts.map((host) => (
              <HostRow key={host.nodeId} runId={id} host={host} />
            ))}
          </ol>
        </Card>
      )}
    </>
  );
}

function Summary({ run }: { run: PatchRunView }): ReactElement {
  const { reason, author, createdMs, scheduleId, nextMs, plan } = run;
  const outlook =
    run.state === 'cancelled' ? run.hosts.flatMap((host) => outlookOf(host) ?? []) : [];
  return (
    <div className="flex flex-col gap-1 [overflow-wrap:anywhere]">
      <p role="status" className="flex flex-wrap items-center gap-x-3">
        <RunStatus run={run} /> <span className="whitespace-pre-line">{reason}</span>
      </p>
      {outlook.map((text) => (
        <p key={text}>{text}</p>
      ))}
      <p className="text-ink-2">
        Created by {author}, <ExactTime atMs={createdMs} />.{' '}
        {scheduleId !== null && (
          <Link href={`/updates/${scheduleId}`} className="text-accent underline">
            Schedule {scheduleId}
          </Link>
        )}
      </p>
      {nextMs !== null && plan.window !== null && (
        <p className="text-ink-2">
          Next window: <ExactTime atMs={nextMs} />, {windowText(plan.window)}.
        </p>
      )}
      <WarningList
        warnings={[...recurrenceWarnings(plan.window?.recurrence), ...(run.warnings ?? [])]}
      />
    </div>
  );
}
