import type { ReactNode } from 'react';
import { ConfirmDialog } from './confirm-dialog';

interface RemoveDialogProps {
  readonly name: string;
  /** What the button says. */
  readonly does?: string;
  /** What the button began. */
  readonly removal: {
    readonly isPending: boolean;
    readonly error: { readonly message: string } | null;
  };
  /** What goes with it. */
  readonly children: ReactNode;
  readonly onConfirm: () => void;
  readonly onClose: () => void;
}

/** Before something with a name goes for good: that has to be typed. */
export function RemoveDialog({
  name,
  does = 'Remove',
  removal,
  children,
  onConfirm,
  onClose,
}: RemoveDialogProps) {
  return (
    <ConfirmDialog
      title={`Remove ${name}`}
      does={does}
      typedName={name}
      busy={removal.isPending}
      error={removal.error?.message}
      onConfirm={onConfirm}
      onClose={onClose}
    >
      {children}
    </ConfirmDialog>
  );
}
