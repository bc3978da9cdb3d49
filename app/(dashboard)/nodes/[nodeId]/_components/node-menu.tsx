'use client';
import {
  BellOff,
  Ellipsis,
  GitCompareArrows,
  KeyRound,
  Link2Off,
  Network,
  ShieldQuestion,
  Trash2,
} from 'lucide-react';
import dynamic from 'next/dynamic';
import { useRouter } from 'next/navigation';
import { useState } from 'react';
import { Menu, MenuItem } from '@/app/_components/ui/menu';
import { useMayEdit } from '@/app/_lib/role';
import { SilenceDialog } from '@/app/(dashboard)/alerts/_components/silence-button';
import type { NodeDetail } from '@/common/fleet/node';

const EnrolmentDialog = dynamic(
  () => import('./enrolment-dialog').then((module) => module.EnrolmentDialog),
  { ssr: false },
);
const NewKeyDialog = dynamic(
  () => import('./new-key-dialog').then((module) => module.NewKeyDialog),
  { ssr: false },
);
const RetireDialog = dynamic(
  () => import('./retire-dialog').then((module) => module.RetireDialog),
  { ssr: false },
);
const ZoneDialog = dynamic(() => import('./zone-dialog').then((module) => module.ZoneDialog), {
  ssr: false,
});
const RemoveDialog = dynamic(
  () => import('./remove-dialog').then((module) => module.RemoveDialog),
  { ssr: false },
);

const ICON = { className: 'size-4 text-ink-3', strokeWidth: 1.75 } as const;

interface NodeMenuProps {
  readonly node: NodeDetail;
  /** Whether the user may approve and revoke nodes. */
  readonly mayDecide: boolean;
  readonly onChanged: () => void;
}

/** Enrolment details and infrequent actions. */
export function NodeMenu({ node, mayDecide, onChanged }: NodeMenuProps) {
  const [open, setOpen] = useState<
    'silence' | 'enrolment' | 'zone' | 'key' | 'retire' | 'remove'
  >();
  const router = useRouter();
  const mayEdit = useMayEdit();
  const dialog = {
    node,
    onClose: () => setOpen(undefined),
    onDone() {
      setOpen(undefined);
      onChanged();
    },
  };
  return (
    <>
      <Menu
        label="Node actions"
        button={<Ellipsis aria-hidden className="size-4" strokeWidth={1.75} />}
        buttonClassName="touch-target inline-flex size-8 items-center justify-center rounded-md border border-line-strong bg-surface transition-colors hover:bg-hover max-md:size-10"
      >
        {mayEdit && (
          <MenuItem onSelect={() => setOpen('silence')}>
            <BellOff aria-hidden {...ICON} />
            Silence…
          </MenuItem>
        )}
        <MenuItem onSelect={() => setOpen('enrolment')}>
          <ShieldQuestion aria-hidden {...ICON} />
          Enrolment details
        </MenuItem>
        <MenuItem onSelect={() => router.push(`/history?view=compare&left=${node.id}`)}>
          <GitCompareArrows aria-hidden {...ICON} />
          Compare with another node…
        </MenuItem>
        {mayDecide && (
          <>
            <div className="my-1 border-t border-line" />
            {node.admission === 'active' && (
              <>
                <MenuItem onSelect={() => setOpen('zone')}>
                  <Network aria-hidden {...ICON} />
                  Move to another zone…
                </MenuItem>
                <MenuItem onSelect={() => setOpen('key')}>
                  <KeyRound aria-hidden {...ICON} />
                  Rotate key…
                </MenuItem>
                <MenuItem onSelect={() => setOpen('retire')}>
                  <Link2Off aria-hidden {...ICON} />
                  Retire or revoke…
                </MenuItem>
              </>
            )}
            <MenuItem onSelect={() => setOpen('remove')}>
              <Trash2 aria-hidden {...ICON} />
              Remove node and history…
            </MenuItem>
          </>
        )}
      </Menu>
      {open === 'silence' && <SilenceDialog starts={[{ nodes: [node], checks: [] }]} {...dialog} />}
      {open === 'enrolment' && <EnrolmentDialog node={node} onClose={dialog.onClose} />}
      {open === 'zone' && <ZoneDialog {...dialog} />}
      {open === 'key' && <NewKeyDialog {...dialog} />}
      {open === 'retire' && <RetireDialog {...dialog} />}
      {open === 'remove' && <RemoveDialog node={node} onClose={dialog.onClose} />}
    </>
  );
}
