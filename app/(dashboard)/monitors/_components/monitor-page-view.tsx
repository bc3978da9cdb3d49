'use client';

import { useMutation } from '@tanstack/react-query';
import { Pencil, Play } from 'lucide-react';
import { useRouter } from 'next/navigation';
import { useState } from 'react';
import { AvailabilityCard } from '@/app/_components/availability-card';
import { PendingNotice } from '@/app/_components/pending-notice';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { CodeLine } from '@/app/_components/ui/code-line';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { FormError } from '@/app/_components/ui/form-error';
import { HeartbeatBar } from '@/app/_components/ui/heartbeat-bar';
import { PageHeader } from '@/app/_components/ui/page-header';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { Sparkline } from '@/app/_components/ui/sparkline';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import { formatMs, formatPlural, NOT_KNOWN } from '@/common/base/format';
import type { MonitorDefinition } from '@/common/monitoring/monitor';
import type { MonitorRow } from '@/common/monitoring/monitor-view';
import { SilenceDialog } from '../../alerts/_components/silence-dialog';
import { MonitorDialog } from './monitor-dialog';
import { targetText } from './monitor-form';
import { MonitorState, ProbeResults } from './monitor-status';
import { useMonitors } from './use-monitors';

export function MonitorPageView({ name, first }: { name: string; first: readonly MonitorRow[] }) {
  const monitor = useMonitors(first).find((one) => one.name === name);
  const [dialog, setDialog] = useState<'edit' | 'remove' | 'silence'>();
  const mayEdit = useMayEdit();
  const close = () => setDialog(undefined);
  if (monitor === undefined) return <EmptyState title="This monitor was removed" />;
  const { title, definition, status, availability, heartbeatUrl } = monitor;
  return (
    <>
      <PageHeader
        title={title}
        trail={[{ href: '/monitors', label: 'Monitors' }]}
        note={<span className="[overflow-wrap:anywhere]">{targetText(definition)}</span>}
        actions={
          mayEdit && (
            <>
              {definition !== null && (
                <Button icon={Pencil} onClick={() => setDialog('edit')}>
                  Edit
                </Button>
              )}
              <Button onClick={() => setDialog('silence')}>Silence</Button>
              <Button onClick={() => setDialog('remove')}>Remove</Button>
            </>
          )
        }
      />
      {heartbeatUrl !== null && (
        <Card title="Heartbeat URL">
          <p className="mb-2 text-ink-2">
            Run this at the end of the job. To report a failure, append <code>/fail</code> or the
            exit code, as in <code>/$?</code>. Keep the URL secret.
          </p>
          <CodeLine wrapped text={`curl -fsS --retry 3 ${heartbeatUrl}`} copyLabel="Copy command" />
        </Card>
      )}
      <div className="grid items-start gap-5 xl:grid-cols-2">
        <StatusCard monitor={monitor} />
        <Latency latencies={status?.latencies ?? []} />
        {availability.length > 0 && <AvailabilityCard availability={availability} />}
      </div>
      {dialog === 'edit' && definition !== null && (
        <MonitorDialog type={definition.type} monitor={monitor} onClose={close} />
      )}
      {dialog === 'silence' && (
        <SilenceDialog
          starts={[{ nodes: [], checks: [`monitors.${name}`] }]}
          onDone={close}
          onClose={close}
        />
      )}
      {dialog === 'remove' && <RemoveMonitor name={name} onClose={close} />}
    </>
  );
}

function StatusCard({ monitor }: { monitor: MonitorRow }) {
  const { name, definition, status, spans } = monitor;
  const mayEdit = useMayEdit();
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
    >
      <div className="flex flex-col items-start gap-3">
        <div className="flex w-full flex-wrap items-center gap-x-4 gap-y-2">
          <MonitorState monitor={monitor} />
          <HeartbeatBar spans={spans} lastReportMs={Number.POSITIVE_INFINITY} />
        </div>
        {status !== null && status.nodes.length > 1 && <ProbeResults result={status} />}
        {status !== null && status.nodes.length <= 1 && (
          <p className="text-ink-2 [overflow-wrap:anywhere]">{status.output}</p>
        )}
        {mayEdit && definition !== null && definition.type !== 'heartbeat' && (
          <TestNow definition={definition} />
        )}
        <p className="text-small text-ink-3 [overflow-wrap:anywhere]">
          Routes and silences match it as the check <code>monitors.{name}</code>.
        </p>
      </div>
    </Card>
  );
}

function Latency({ latencies }: { latencies: readonly (number | null)[] }) {
  const known = latencies.filter((value) => value !== null);
  if (known.length === 0) return null;
  const last = latencies.at(-1) ?? null;
  return (
    <Card title="Latency" note={`last ${formatPlural(latencies.length, 'result')}`}>
      <p className="mb-2">
        <span className="text-title font-medium">{last === null ? NOT_KNOWN : formatMs(last)}</span>{' '}
        <span className="text-small text-ink-3">
          min {formatMs(Math.min(...known))}, max {formatMs(Math.max(...known))}
        </span>
      </p>
      <Sparkline values={latencies} label="Recent latency" className="h-20" />
    </Card>
  );
}

function TestNow({ definition }: { definition: MonitorDefinition }) {
  const test = useMutation(useTRPC().monitors.test.mutationOptions());
  return (
    <>
      <Button icon={Play} busy={test.isPending} onClick={() => test.mutate({ definition })}>
        Test now
      </Button>
      <div role="status" className="empty:hidden">
        {test.data !== undefined && <ProbeResults result={test.data} />}
      </div>
      <FormError>{test.error?.message}</FormError>
    </>
  );
}

function RemoveMonitor({ name, onClose }: { name: string; onClose: () => void }) {
  const router = useRouter();
  const remove = useMutation(
    useTRPC().monitors.remove.mutationOptions({
      onSuccess({ pending }) {
        if (pending === '') router.push('/monitors');
      },
    }),
  );
  return (
    <ConfirmDialog
      title={`Remove ${name}`}
      does="Remove"
      busy={remove.isPending}
      error={remove.error?.message}
      onConfirm={() => remove.mutate({ name })}
      onClose={onClose}
    >
      The monitor and its uptime history will be deleted. A heartbeat URL stops working.
      <PendingNotice pending={remove.data?.pending} />
    </ConfirmDialog>
  );
}
