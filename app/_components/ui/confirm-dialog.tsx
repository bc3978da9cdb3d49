'use client';
import { type FormEvent, type ReactNode, useState } from 'react';
import { Dialog } from './dialog';
import { DialogForm } from './dialog-form';
import { TextField } from './text-field';

interface ConfirmDialogProps {
  readonly title: string;
  /** Describes the exact effect and target. */
  readonly children: ReactNode;
  /** Button label: `Remove node-3`. */
  readonly does: string;
  /** Name that the user must type to confirm an unrecoverable action. */
  readonly typedName?: string;
  /** Non-destructive action: the button is not red. */
  readonly harmless?: boolean;
  readonly busy: boolean;
  /** Error message from the failed action. */
  readonly error?: string | undefined;
  readonly onConfirm: () => void;
  readonly onClose: () => void;
}

/** Confirms an irreversible action. */
export function ConfirmDialog({
  title,
  children,
  does,
  typedName,
  harmless = false,
  busy,
  error,
  onConfirm,
  onClose,
}: ConfirmDialogProps) {
  const [typed, setTyped] = useState('');
  const ready = typedName === undefined || typed.trim() === typedName;

  function submit(event: FormEvent) {
    event.preventDefault();
    if (ready) onConfirm();
  }

  return (
    <Dialog title={title} onClose={onClose}>
      <DialogForm
        onSubmit={submit}
        does={does}
        saving={{ isPending: busy, error: error === undefined ? null : { message: error } }}
        disabled={!ready}
        isDangerous={!harmless}
        onCancel={onClose}
      >
        <div className="flex flex-col gap-2 text-ink-2 [overflow-wrap:anywhere]">{children}</div>
        {typedName !== undefined && (
          <TextField
            label={`Type “${typedName}” to confirm`}
            name="typed-name"
            autoComplete="off"
            spellCheck={false}
            autoCapitalize="none"
            value={typed}
            onChange={({ target }) => setTyped(target.value)}
            validate={(value) =>
              value.trim() === typedName ? undefined : 'The name does not match.'
            }
          />
        )}
      </DialogForm>
    </Dialog>
  );
}
