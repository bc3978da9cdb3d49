'use client';
import { useMutation } from '@tanstack/react-query';
import { Ellipsis, Maximize, Pencil } from 'lucide-react';
import { useRouter } from 'next/navigation';
import { useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { Menu, MenuItem } from '@/app/_components/ui/menu';
import { useTRPC } from '@/app/_lib/trpc';
import type { DashboardDetail } from '@/common/metrics/dashboard-view';
import { DashboardEditor } from './dashboard-editor';
import { useKiosk } from './use-kiosk';

interface DashboardActionsProps {
  readonly dashboard: DashboardDetail;
  readonly mayEdit: boolean;
  readonly onEdit: () => void;
}

/** Kiosk, edit and delete actions. */
export function DashboardActions({
  dashboard: { id, text },
  mayEdit,
  onEdit,
}: DashboardActionsProps) {
  const [open, setOpen] = useState<'editor' | 'removal'>();
  const openKiosk = useKiosk();
  const close = () => setOpen(undefined);
  return (
    <>
      <Button icon={Maximize} onClick={openKiosk} className="kiosk:hidden">
        Kiosk
      </Button>
      {mayEdit && text !== null && (
        <Button icon={Pencil} onClick={onEdit} className="kiosk:hidden">
          Edit
        </Button>
      )}
      {mayEdit && text !== null && (
        <Menu
          label="Dashboard actions"
          button={<Ellipsis aria-hidden className="size-4" strokeWidth={1.75} />}
          buttonClassName="touch-target inline-flex size-8 items-center justify-center rounded-md border border-line-strong bg-surface hover:bg-hover max-md:size-10"
        >
          <MenuItem onSelect={() => setOpen('editor')}>Edit YAML</MenuItem>
          <MenuItem onSelect={() => setOpen('removal')}>Remove</MenuItem>
        </Menu>
      )}
      {open === 'editor' && <DashboardEditor name={id} text={text ?? ''} onClose={close} />}
      {open === 'removal' && <RemoveDashboard name={id} onClose={close} />}
    </>
  );
}

function RemoveDashboard({ name, onClose }: { name: string; onClose: () => void }) {
  const trpc = useTRPC();
  const router = useRouter();
  const remove = useMutation(
    trpc.dashboards.remove.mutationOptions({
      onSuccess() {
        router.push('/dashboards');
        router.refresh();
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
      The dashboard will be deleted. Its content remains in the audit log, and metric data is not
      affected. This cannot be undone.
    </ConfirmDialog>
  );
}
