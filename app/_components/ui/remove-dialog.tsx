import type { ReactNode } from 'react';
import { ConfirmDialog } from './confirm-dialog';

interface RemoveDialogProps {
  readonly name: string;
  /** Button label. */
  readonly does?: string;
  /** Mutation state. */
  readonly removal: {
    readonly isPending: boolean;
    readonly error: { readonly message: string } | null;
  };
  /** Describes what else is deleted. */
  readonly children: ReactNode;
  readonly onConfirm: () => void;
  readonly onClose: () => void;
}

/** Confirms permanent deletion by requiring the name to be typed. */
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
      <p>This cannot be undone.</p>
    </ConfirmDialog>
  );
}
