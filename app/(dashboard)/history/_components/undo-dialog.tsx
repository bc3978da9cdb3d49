'use client';
import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { useTRPC } from '@/app/_lib/trpc';
import type { HistoryRevision } from '@/common/admin/history-entry';
import { clipped } from '@/common/base/text';
import { DeployDialog } from '../../deployments/_components/deploy-dialog';

interface UndoDialogProps {
  readonly revision: HistoryRevision;
  readonly onClose: () => void;
}

/** Reviews and deploys the changes that undo one revision. */
export function UndoDialog({
  revision: { scope, number, reason },
  onClose,
}: UndoDialogProps): ReactElement {
  // Read once: what is reviewed is deployed, and a newer revision is a conflict.
  const once = { gcTime: 0, staleTime: Infinity, retry: false };
  const { data, error } = useQuery(
    useTRPC().packs.draftUndo.queryOptions({ scope, revision: number }, once),
  );
  return (
    <DeployDialog
      title={`Undo revision ${number}`}
      draft={data}
      error={error?.message}
      firstReason={clipped(`Undo revision ${number}: ${reason}`, 500)}
      needsRollout={data?.needsRollout ?? false}
      onClose={onClose}
    />
  );
}
