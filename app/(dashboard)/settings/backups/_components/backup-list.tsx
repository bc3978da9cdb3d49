'use client';
import { useMutation, useQuery } from '@tanstack/react-query';
import { Archive, Save } from 'lucide-react';
import { useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import type { BackupRow, BackupState } from '@/common/admin/backup';
import { formatPlural } from '@/common/base/format';
import { BackupStateCard } from './backup-state';
import { BackupTable } from './backup-table';

const REFRESH_MS = 15_000;
/** Poll interval during a backup or restore test. */
const RUNNING_MS = 1_000;

interface BackupListProps {
  readonly first: readonly BackupRow[];
  readonly firstState: BackupState;
}

/** Backups and their restore test results. */
export function BackupList({ first, firstState }: BackupListProps) {
  const { backups, state, error, refresh } = useBackups(first, firstState);
  const [making, setMaking] = useState(false);
  useCopyCall({ title: 'Backups', path: 'backups.list', type: 'query' });
  return (
    <>
      {error !== undefined && (
        <ErrorCard title="Failed to load the backups">
          {error} Showing the last loaded data.
        </ErrorCard>
      )}
      <BackupStateCard state={state} />
      <Card
        flush
        title="Backups"
        note={backups.length > 0 && formatPlural(backups.length, 'file')}
        actions={
          <Button
            variant="primary"
            icon={Save}
            disabled={state.running !== null}
            onClick={() => setMaking(true)}
          >
            Back up now
          </Button>
        }
      >
        {backups.length === 0 ? (
          <EmptyState icon={Archive} title="No backups yet">
            The server creates backups automatically and verifies each with a test restore into a
            separate database. The first runs a few minutes after startup.
          </EmptyState>
        ) : (
          <BackupTable backups={backups} />
        )}
      </Card>
      {making && (
        <CreateDialog
          onDone={() => {
            setMaking(false);
            refresh();
          }}
          onClose={() => setMaking(false)}
        />
      )}
    </>
  );
}

/** Backup list and state, polled faster while a job runs. */
function useBackups(first: readonly BackupRow[], firstState: BackupState) {
  const trpc = useTRPC();
  const state = useQuery(
    trpc.backups.state.queryOptions(undefined, {
      initialData: firstState,
      refetchInterval: (query) => (query.state.data?.running == null ? REFRESH_MS : RUNNING_MS),
    }),
  );
  const list = useQuery(
    trpc.backups.list.queryOptions(undefined, {
      initialData: [...first],
      refetchInterval: state.data.running === null ? REFRESH_MS : RUNNING_MS,
    }),
  );
  return {
    backups: list.data,
    state: state.data,
    error: (list.error ?? state.error)?.message,
    refresh() {
      void state.refetch();
      void list.refetch();
    },
  };
}

interface CreateDialogProps {
  readonly onDone: () => void;
  readonly onClose: () => void;
}

function CreateDialog({ onDone, onClose }: CreateDialogProps) {
  const trpc = useTRPC();
  const create = useMutation(trpc.backups.create.mutationOptions({ onSuccess: onDone }));
  return (
    <ConfirmDialog
      harmless
      title="Back up now"
      does={create.isPending ? 'Writing…' : 'Back up'}
      busy={create.isPending}
      error={create.error?.message}
      onConfirm={() => create.mutate(undefined)}
      onClose={onClose}
    >
      <p>
        The backup file contains the whole database and the server keys. Anyone who has it can
        impersonate this server. It is retained until you delete it.
      </p>
      <p>
        Agents and the dashboard keep working during the backup. It is then verified with a test
        restore into a separate database.
      </p>
    </ConfirmDialog>
  );
}
