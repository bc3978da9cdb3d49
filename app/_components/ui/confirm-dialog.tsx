'use client';
import { type FormEvent, type ReactNode, useState } from 'react';
import { Button } from './button';
import { Dialog } from './dialog';
import { FormError } from './form-error';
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
      <form onSubmit={submit} className="flex flex-col gap-4 p-4">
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
        <FormError>{error}</FormError>
        <div className="flex flex-wrap justify-end gap-2">
          <Button variant="quiet" onClick={onClose}>
            Cancel
          </Button>
          <Button
            type="submit"
            variant={harmless ? 'primary' : 'danger'}
            busy={busy}
            disabled={!ready}
          >
            {does}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
