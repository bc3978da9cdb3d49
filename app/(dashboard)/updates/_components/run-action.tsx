'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import { type ReactElement, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { useTRPC, useTRPCClient } from '@/app/_lib/trpc';
import type { PatchHostRow } from '@/common/patching/patch-run';

const ACTIONS = {
  cancel: {
    label: 'Cancel run',
    effect:
      'No further installation, restart or reboot starts, and a running one finishes. Hosts return to service once they are healthy. One that failed after a change stays out until you retry or release it.',
  },
  unschedule: {
    label: 'Cancel schedule',
    effect: 'It starts no further runs. A run that it has already started continues.',
  },
  resume: { label: 'Resume run', effect: 'Any waiting hosts receive the same updates.' },
  retry: {
    label: 'Retry',
    effect:
      'The host repeats its turn with the updates that are available now. If it ends healthy, the run continues.',
  },
  release: {
    label: 'Release',
    effect:
      'The host returns to DNS and generated files without any health check, and its turn ends. This does not resume the run.',
  },
  skip: {
    label: 'Skip',
    effect: 'The host is left unchanged. The run stays stopped until you resume it.',
  },
} as const;

interface RunActionProps {
  readonly action: keyof typeof ACTIONS;
  readonly id: number;
  readonly host?: Pick<PatchHostRow, 'nodeId' | 'name'>;
}

/** A button that asks for confirmation. */
export function RunAction({ action, id, host }: RunActionProps): ReactElement {
  const { patches } = useTRPCClient();
  const filter = useTRPC().patches.pathFilter();
  const queries = useQueryClient();
  const [isAsking, setIsAsking] = useState(false);
  const change = useMutation({
    mutationFn() {
      if (action === 'unschedule') return patches.cancel.mutate({ id });
      if (action === 'cancel' || action === 'resume') return patches[action].mutate({ id });
      return patches[action === 'retry' ? 'retry' : 'release'].mutate({
        id,
        node: host?.nodeId ?? '',
      });
    },
    async onSuccess() {
      await queries.invalidateQueries(filter);
      setIsAsking(false);
    },
  });
  const { label, effect } = ACTIONS[action];
  const does = `${label} ${host?.name ?? id}`;
  return (
    <>
      <Button onClick={() => setIsAsking(true)}>{label}</Button>
      {isAsking && (
        <ConfirmDialog
          title={`${does}?`}
          does={does}
          harmless={action === 'resume' || action === 'retry' || action === 'skip'}
          busy={change.isPending}
          error={change.error?.message}
          onConfirm={() => change.mutate()}
          onClose={() => setIsAsking(false)}
        >
          {effect}
        </ConfirmDialog>
      )}
    </>
  );
}
