'use client';
import { Plus } from 'lucide-react';
import dynamic from 'next/dynamic';
import { parseAsBoolean, useQueryState } from 'nuqs';
import { Button, type ButtonVariant } from '@/app/_components/ui/button';

const AddNodeDialog = dynamic(
  () => import('./add-node-dialog').then((module) => module.AddNodeDialog),
  { ssr: false },
);

interface AddNodeButtonProps {
  readonly variant?: ButtonVariant;
  readonly label?: string;
  /** Called after the dialog closes. */
  readonly onClosed?: () => void;
}

/** Opens the enrolment dialog, as does `?add=true`. Render at most one per page. */
export function AddNodeButton({
  variant = 'secondary',
  label = 'Add a node',
  onClosed,
}: AddNodeButtonProps) {
  const [open, setOpen] = useQueryState('add', parseAsBoolean.withDefault(false));
  return (
    <>
      <Button variant={variant} icon={Plus} onClick={() => void setOpen(true)}>
        {label}
      </Button>
      {open && (
        <AddNodeDialog
          onClose={() => {
            void setOpen(null);
            onClosed?.();
          }}
        />
      )}
    </>
  );
}
