import type { ComponentProps, ReactNode } from 'react';
import { cx } from '@/app/_lib/cx';
import { Button } from './button';
import { DialogFooter } from './dialog';
import { FormError } from './form-error';

interface DialogFormProps extends Omit<ComponentProps<'form'>, 'className'> {
  /** Submit button label: `Save`. */
  readonly does: string;
  /** Submission state. */
  readonly saving: {
    readonly isPending: boolean;
    readonly error: { readonly message: string } | null;
  };
  readonly disabled?: boolean;
  /** An irreversible action: the button is red. */
  readonly isDangerous?: boolean;
  /** Shown before the buttons, to explain why they are disabled. */
  readonly note?: ReactNode;
  /** Further pinned content, such as a test button. A full-width element gets its own row. */
  readonly footer?: ReactNode;
  readonly onCancel: () => void;
}

/** A dialog form with fields, an error message, and cancel and submit buttons. */
export function DialogForm({
  does,
  saving,
  disabled = false,
  isDangerous = false,
  note,
  footer,
  onCancel,
  children,
  ...form
}: DialogFormProps) {
  return (
    <form
      {...form}
      className={cx('flex flex-col gap-5 p-4', footer !== undefined && '**:scroll-mb-40')}
    >
      {children}
      <DialogFooter>
        {footer}
        <div className="w-full not-has-[p]:contents">
          <FormError>{saving.error?.message}</FormError>
        </div>
        {note !== undefined && (
          <span className="min-w-24 flex-1 text-small text-ink-3">{note}</span>
        )}
        <Button variant="quiet" onClick={onCancel}>
          Cancel
        </Button>
        <Button
          type="submit"
          variant={isDangerous ? 'danger' : 'primary'}
          busy={saving.isPending}
          disabled={disabled}
        >
          {does}
        </Button>
      </DialogFooter>
    </form>
  );
}
