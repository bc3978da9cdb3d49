'use client';
import { useMutation, useQuery } from '@tanstack/react-query';
import { type FormEvent, useState } from 'react';
import { CopyAs } from '@/app/_components/copy-as';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { StatusIcon } from '@/app/_components/ui/status';
import { TextField } from '@/app/_components/ui/text-field';
import { useTRPC } from '@/app/_lib/trpc';
import { type Heartbeat, heartbeatEdit } from '@/common/alerting/channel';

const REFRESH_MS = 30_000;

/** Configures the heartbeat that lets an external service monitor this server. */
export function HeartbeatCard({ mayChange }: { readonly mayChange: boolean }) {
  const trpc = useTRPC();
  const { data, refetch } = useQuery(
    trpc.channels.heartbeat.queryOptions(undefined, { refetchInterval: REFRESH_MS }),
  );
  const [isOpen, setIsOpen] = useState(false);
  return (
    <Card
      title="Watchdog"
      note="external monitoring of this server"
      actions={mayChange && <Button onClick={() => setIsOpen(true)}>Change</Button>}
    >
      {data !== undefined && <HeartbeatStatus heartbeat={data} />}
      {isOpen && (
        <HeartbeatDialog
          onClose={() => setIsOpen(false)}
          onDone={() => {
            setIsOpen(false);
            void refetch();
          }}
        />
      )}
    </Card>
  );
}

function HeartbeatStatus({ heartbeat: { host, last } }: { readonly heartbeat: Heartbeat }) {
  if (host === null) {
    return (
      <p className="max-w-prose text-ink-2">
        No watchdog is configured. To detect an outage of this server, add a URL that expects a
        request every minute, from a service such as healthchecks.io or Uptime Kuma.
      </p>
    );
  }
  if (last === null) return <p>Pings {host} every minute. Waiting for the next ping.</p>;
  return (
    <p className="flex items-start gap-2">
      <StatusIcon kind={last.isTaken ? 'ok' : 'critical'} className="mt-0.5" />
      <span className="min-w-0 [overflow-wrap:anywhere]">
        {host} {last.isTaken ? 'accepted the ping' : 'did not accept the ping'}{' '}
        <RelativeTime atMs={last.atMs} />
        {!last.isTaken && `: ${last.response}`}
      </span>
    </p>
  );
}

interface HeartbeatDialogProps {
  readonly onDone: () => void;
  readonly onClose: () => void;
}

function HeartbeatDialog({ onDone, onClose }: HeartbeatDialogProps) {
  const trpc = useTRPC();
  const [url, setUrl] = useState('');
  const save = useMutation(trpc.channels.setHeartbeat.mutationOptions({ onSuccess: onDone }));
  const wanted = { url: url.trim() };
  const isRight = heartbeatEdit.safeParse(wanted).success;

  function submit(event: FormEvent) {
    event.preventDefault();
    if (isRight) save.mutate(wanted);
  }

  return (
    <Dialog title="Watchdog" onClose={onClose}>
      <DialogForm
        onSubmit={submit}
        noValidate
        does={url.trim() === '' ? 'Disable watchdog' : 'Save'}
        saving={save}
        disabled={!isRight}
        onCancel={onClose}
      >
        <TextField
          label="URL"
          name="heartbeat-url"
          type="url"
          autoComplete="off"
          placeholder="https://hc-ping.com/…"
          value={url}
          validate={(text) =>
            heartbeatEdit.safeParse({ url: text.trim() }).success
              ? undefined
              : 'Enter a URL starting with https://, or leave empty.'
          }
          hint="Requested every minute while alerting is healthy. Leave empty to disable. The current URL is hidden because it may contain a secret."
          onChange={({ target }) => setUrl(target.value)}
        />
        <CopyAs path="channels.setHeartbeat" input={isRight ? wanted : undefined} />
      </DialogForm>
    </Dialog>
  );
}
