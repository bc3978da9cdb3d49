'use client';
import { useMutation } from '@tanstack/react-query';
import dynamic from 'next/dynamic';
import { type ReactNode, useState } from 'react';
import { Dialog } from '@/app/_components/ui/dialog';
import { useHotkey } from '@/app/_lib/hotkeys';
import { useTRPCClient } from '@/app/_lib/trpc';
import type { IncidentRow } from '@/common/alerting/incident';
import { SilenceDialog } from './silence-button';
import type { SilenceStart } from './silence-form';
import { silenceStartsOf } from './silence-start';
import type { AlertSelection } from './use-selection';

const AcknowledgeDialog = dynamic(
  () => import('./acknowledge-dialog').then((module) => module.AcknowledgeDialog),
  { ssr: false },
);

interface ActedOn {
  readonly rows: readonly Pick<IncidentRow, 'id' | 'title'>[];
  readonly picked: Pick<AlertSelection, 'targetIds' | 'clear'>;
  readonly mayAct: boolean;
}

type Opened =
  | { readonly is: 'acknowledge'; readonly ids: readonly string[] }
  | { readonly is: 'silence'; readonly starts: readonly SilenceStart[] };

/** `e` acknowledges and `s` silences the targeted incidents. The caller must render the dialogs. */
export function useIncidentActions({ rows, picked, mayAct }: ActedOn) {
  const client = useTRPCClient();
  const [opened, setOpened] = useState<Opened>();
  /** Fetch the incidents to find the nodes and checks to silence. */
  const silence = useMutation({
    mutationFn: (ids: readonly string[]) =>
      Promise.all(ids.map((id) => client.alerts.one.query({ id }))),
    onSuccess: (found) => setOpened({ is: 'silence', starts: silenceStartsOf(found) }),
  });
  const actions = {
    acknowledge() {
      const ids = picked.targetIds();
      if (mayAct && ids.length > 0) setOpened({ is: 'acknowledge', ids });
    },
    silence() {
      if (mayAct) silence.mutate(picked.targetIds());
    },
  };
  useHotkey('e', 'Acknowledge the current or selected alerts', actions.acknowledge);
  useHotkey('s', 'Silence the current or selected alerts', actions.silence);
  const close = () => setOpened(undefined);
  const done = () => {
    picked.clear();
    close();
  };
  const dialog: ReactNode = (
    <>
      {opened?.is === 'acknowledge' && (
        <AcknowledgeDialog
          ids={opened.ids}
          title={opened.ids.length === 1 ? titleOf(rows, opened.ids[0]) : undefined}
          onDone={done}
          onClose={close}
        />
      )}
      {opened?.is === 'silence' && (
        <SilenceDialog starts={opened.starts} onDone={done} onClose={close} />
      )}
      {silence.error !== null && (
        <Dialog title="Failed to load the selected alerts" onClose={silence.reset}>
          <p className="p-4 text-critical">{silence.error.message}</p>
        </Dialog>
      )}
    </>
  );
  return { ...actions, dialog };
}

function titleOf(rows: ActedOn['rows'], wanted: string | undefined): string | undefined {
  return wanted === undefined
    ? undefined
    : `${wanted}: ${rows.find(({ id }) => id === wanted)?.title}`;
}
