'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import { Pause, Play } from 'lucide-react';
import { type ReactElement, useState } from 'react';
import { ParentsDialog } from '@/app/_components/parents/parents-dialog';
import { PendingNotice } from '@/app/_components/pending-notice';
import { Button } from '@/app/_components/ui/button';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { FormError } from '@/app/_components/ui/form-error';
import { useTRPC } from '@/app/_lib/trpc';
import { SilenceButton } from '@/app/(dashboard)/alerts/_components/silence-button';
import { checkOf } from '@/common/alerting/problem-sources';
import { formatPlural } from '@/common/base/format';

export function PauseButton({ names, paused }: { names: string[]; paused: boolean }): ReactElement {
  const { monitors } = useTRPC();
  const cache = useQueryClient();
  const change = useMutation(
    monitors.setPaused.mutationOptions({
      onSuccess: () => cache.invalidateQueries(monitors.pathFilter()),
    }),
  );
  return (
    <>
      <Button
        icon={paused ? Pause : Play}
        busy={change.isPending}
        onClick={() => change.mutate({ names, paused })}
      >
        {paused ? 'Pause' : 'Resume'}
      </Button>
      {change.error !== null && <FormError>{change.error.message}</FormError>}
      <PendingNotice pending={change.data?.pending} />
    </>
  );
}

export function RemoveButton({
  names,
  title,
  onRemoved,
}: {
  names: string[];
  title: string;
  onRemoved: () => void;
}): ReactElement {
  const { monitors } = useTRPC();
  const cache = useQueryClient();
  const [isOpen, setOpen] = useState(false);
  const remove = useMutation(
    monitors.removeMany.mutationOptions({
      onSuccess({ pending }) {
        if (pending === '') onRemoved();
        return cache.invalidateQueries(monitors.page.pathFilter());
      },
    }),
  );
  return (
    <>
      <Button onClick={() => setOpen(true)}>Remove</Button>
      {isOpen && (
        <ConfirmDialog
          title={`Remove ${title}`}
          does="Remove"
          busy={remove.isPending}
          error={remove.error?.message}
          onConfirm={() => remove.mutate({ names })}
          onClose={() => setOpen(false)}
        >
          Probes and alerts stop, and a heartbeat URL stops working. For 30 days, a rollback in
          Packs → Deployments restores the URL, secrets and uptime history; then they are deleted. A
          published monitor shows “No data” until you remove it from the status page.
          <PendingNotice pending={remove.data?.pending} />
        </ConfirmDialog>
      )}
    </>
  );
}

export function SelectionActions({
  names,
  onClear,
}: {
  names: string[];
  onClear: () => void;
}): ReactElement {
  const title = formatPlural(names.length, 'monitor');
  const [isSettingParents, setSettingParents] = useState(false);
  return (
    <section
      aria-label="Selected monitors"
      className="sticky bottom-4 flex flex-wrap items-center gap-2 self-center rounded-lg border border-line bg-raised px-4 py-2 shadow-raised"
    >
      <span className="mr-2 font-medium">{title} selected</span>
      <PauseButton names={names} paused />
      <PauseButton names={names} paused={false} />
      <SilenceButton nodes={[]} checks={names.map((name) => checkOf('monitor', name))} />
      <Button onClick={() => setSettingParents(true)}>Set parents</Button>
      {isSettingParents && (
        <ParentsDialog
          subject={title}
          childRefs={names.map((name) => `monitor:${name}`)}
          onClose={() => setSettingParents(false)}
        />
      )}
      <RemoveButton names={names} title={title} onRemoved={onClear} />
      <Button variant="quiet" onClick={onClear}>
        Clear
      </Button>
    </section>
  );
}
