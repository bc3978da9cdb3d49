'use client';

import { useQuery } from '@tanstack/react-query';
import { Pencil } from 'lucide-react';
import { useRouter } from 'next/navigation';
import { type ReactElement, useState } from 'react';
import { AvailabilityCard } from '@/app/_components/availability-card';
import { ParentsCard } from '@/app/_components/parents/parents-card';
import { Badge } from '@/app/_components/ui/badge';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { CodeLine } from '@/app/_components/ui/code-line';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { PageHeader } from '@/app/_components/ui/page-header';
import { curlFlags } from '@/app/_lib/call-text';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import { SilenceButton } from '@/app/(dashboard)/alerts/_components/silence-button';
import { checkOf } from '@/common/alerting/problem-sources';
import type { MonitorDetail } from '@/common/monitoring/monitor-view';
import { LatencyChart } from './latency-chart';
import { PauseButton, RemoveButton } from './monitor-actions';
import { MonitorDialog } from './monitor-dialog';
import { targetText } from './monitor-form';
import { OutageList } from './outage-list';
import { StatusCard } from './status-card';
import { usePolling } from './use-polling';

export function MonitorPageView({ first }: { first: MonitorDetail }): ReactElement {
  const { name } = first;
  const { data: monitor, error } = useQuery(
    useTRPC().monitors.get.queryOptions({ name }, { ...usePolling(), initialData: first }),
  );
  const mayEdit = useMayEdit();
  if (error?.data?.code === 'NOT_FOUND') return <EmptyState title="This monitor was removed" />;
  const { title, definition, availability, heartbeatUrl, outages } = monitor;
  return (
    <>
      <PageHeader
        title={title}
        trail={[{ href: '/monitors', label: 'Monitors' }]}
        note={
          <span className="flex flex-wrap items-center gap-1.5 [overflow-wrap:anywhere]">
            {targetText(definition)}
            {[...new Set(definition?.tags)].map((tag) => (
              <Badge key={tag}>{tag}</Badge>
            ))}
          </span>
        }
        actions={
          mayEdit && (
            <div className="contents max-sm:[&>button]:px-2 max-sm:[&>button>svg]:hidden">
              <Actions monitor={monitor} />
            </div>
          )
        }
      />
      {error !== null && (
        <ErrorCard title="Failed to refresh the monitor">
          {error.message} Showing the last loaded data.
        </ErrorCard>
      )}
      <div className="grid gap-5 xl:grid-cols-2">
        <StatusCard monitor={monitor} />
        {availability.length > 0 && <AvailabilityCard availability={availability} />}
      </div>
      {heartbeatUrl !== null && (
        <Card title="Heartbeat URL">
          <p className="mb-2 text-ink-2">
            {!(definition !== null && 'failure_pattern' in definition) && (
              <>
                Run this at the end of the job. To report a failure, append <code>/fail</code> or
                the exit code, as in <code>/$?</code>.{' '}
              </>
            )}
            To detect a job that hangs, request <code>/start</code> before it. Keep the URL secret.
            {definition !== null &&
              'imported_token' in definition &&
              ' Its URL from the former tool also works, once that host name points here.'}
          </p>
          <HeartbeatCommand url={heartbeatUrl} definition={definition} />
        </Card>
      )}
      {definition !== null && definition.type !== 'heartbeat' && (
        <LatencyChart monitor={monitor} interval={definition.interval} />
      )}
      <ParentsCard subject={{ ref: `monitor:${name}`, name: title }} />
      <OutageList outages={outages} />
      <p className="text-small text-ink-3 [overflow-wrap:anywhere]">
        Routes and silences match this monitor as <code>monitors.{name}</code>.
      </p>
    </>
  );
}

/** Pins the server's own certificate, which curl would otherwise reject. */
function HeartbeatCommand({
  url,
  definition,
}: {
  url: string;
  definition: MonitorDetail['definition'];
}): ReactElement {
  const { data } = useQuery(useTRPC().enrolment.keys.queryOptions());
  const flags = curlFlags(data?.tls.mode === 'own' ? data.tls.spkiPin : null);
  const pattern = definition?.type === 'heartbeat' ? definition.failure_pattern : undefined;
  const curl = `curl ${flags} --retry 3`;
  if (pattern === undefined)
    return <CodeLine wrapped text={`${curl} ${url}`} copyLabel="Copy command" />;
  return (
    <>
      <p className="mb-2 text-ink-2 [overflow-wrap:anywhere]">
        Output that matches <code>{pattern}</code> is a failure. To send the output and the exit
        code, put this in a script and replace <code>JOB</code> with the job's command.
      </p>
      <CodeLine
        wrapped
        text={`code=0; output=$(JOB 2>&1) || code=$?; printf %s "$output" | ${curl} --data-binary @- ${url}/$code`}
        copyLabel="Copy command"
      />
    </>
  );
}

function Actions({ monitor }: { monitor: MonitorDetail }): ReactElement {
  const { name, title, definition } = monitor;
  const router = useRouter();
  const [dialog, setDialog] = useState<'edit' | 'clone'>();
  const close = (): void => setDialog(undefined);
  return (
    <>
      {definition !== null && (
        <>
          <Button icon={Pencil} onClick={() => setDialog('edit')}>
            Edit
          </Button>
          <PauseButton names={[name]} paused={!definition.paused} />
          <Button onClick={() => setDialog('clone')}>Clone</Button>
          {dialog === 'edit' && (
            <MonitorDialog type={definition.type} monitor={monitor} onClose={close} />
          )}
          {dialog === 'clone' && (
            <MonitorDialog
              type={definition.type}
              copy={{ ...definition, title: `Copy of ${title}`, paused: false }}
              onClose={close}
            />
          )}
        </>
      )}
      <SilenceButton nodes={[]} checks={[checkOf('monitor', name)]} />
      <RemoveButton names={[name]} title={title} onRemoved={() => router.push('/monitors')} />
    </>
  );
}
