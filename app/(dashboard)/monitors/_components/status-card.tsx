'use client';

import { useMutation, useQuery } from '@tanstack/react-query';
import { Play } from 'lucide-react';
import Link from 'next/link';
import type { ReactElement } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { ExactTime } from '@/app/_components/ui/exact-time';
import { FormError } from '@/app/_components/ui/form-error';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { WarningList } from '@/app/_components/ui/warning-list';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import { checkOf } from '@/common/alerting/problem-sources';
import { formatPlural } from '@/common/base/format';
import type { MonitorDetail } from '@/common/monitoring/monitor-view';
import { MonitorState, ProbeResults } from './monitor-status';
import { ProbeBar } from './probe-bar';
import { usePolling } from './use-polling';

const LINK = 'text-accent underline';

/** The current result, with the alert and silences that concern the monitor. */
export function StatusCard({ monitor }: { monitor: MonitorDetail }): ReactElement {
  const { name, definition, status, silences } = monitor;
  const [oldest] = monitor.recentProbes;
  const trpc = useTRPC();
  const test = useMutation(trpc.monitors.test.mutationOptions());
  const { data: alerts } = useQuery(
    trpc.alerts.list.queryOptions({ check: checkOf('monitor', name) }, usePolling()),
  );
  const canTest = useMayEdit() && definition !== null && definition.type !== 'heartbeat';
  return (
    <Card
      title="Status"
      note={
        status !== null && (
          <>
            changed <RelativeTime atMs={status.sinceMs} />
          </>
        )
      }
      actions={
        canTest && (
          <Button
            variant="quiet"
            icon={Play}
            busy={test.isPending}
            onClick={() => test.mutate({ name, definition })}
          >
            Test now
          </Button>
        )
      }
    >
      <div className="flex flex-col items-start gap-2 [overflow-wrap:anywhere]">
        <MonitorState monitor={monitor} />
        <ProbeBar monitor={monitor} className="h-8" />
        {oldest !== undefined && (
          <p className="self-end text-small text-ink-3">
            {formatPlural(monitor.recentProbes.length, 'result')}, the oldest{' '}
            <RelativeTime atMs={oldest.atMs} />
          </p>
        )}
        {monitor.unreachableBehind !== undefined && (
          <p>Behind {monitor.unreachableBehind}, whose alert covers this monitor.</p>
        )}
        <LastResult monitor={monitor} />
        <WarningList warnings={monitor.warnings ?? []} />
        {alerts?.rows.map(({ id, ack }) => (
          <p key={id}>
            <Link href={`/alerts/${id}`} prefetch={false} className={LINK}>
              Alert #{id}
            </Link>{' '}
            is open{ack !== null && `, acknowledged by ${ack.by}`}.
          </p>
        ))}
        {silences.map(({ id, kind, createdBy, endMs }) => (
          <p key={id}>
            <Link href="/alerts/silences" prefetch={false} className={LINK}>
              {kind === 'silence' ? 'Silence' : 'Maintenance'}
            </Link>{' '}
            by {createdBy} until <ExactTime atMs={endMs} />.
          </p>
        ))}
        <div role="status" className="flex gap-2 empty:hidden">
          {test.data !== undefined && (
            <>
              <span className="shrink-0">Test:</span> <ProbeResults result={test.data} />
            </>
          )}
        </div>
        <FormError>{test.error?.message}</FormError>
      </div>
    </Card>
  );
}

function LastResult({
  monitor: { definition, status },
}: {
  monitor: MonitorDetail;
}): ReactElement | null {
  if (definition?.paused)
    return <p className="text-ink-2">A paused monitor does not run or alert.</p>;
  if (status === null) return null;
  if (status.nodes.length > 1) return <ProbeResults result={status} />;
  const [probe] = status.nodes;
  return (
    <p className="text-ink-2">
      {(probe ?? status).output}{' '}
      {probe !== undefined && (
        <span className="text-small text-ink-3">
          (from {probe.node}, <RelativeTime atMs={status.checkedMs} />)
        </span>
      )}
    </p>
  );
}
