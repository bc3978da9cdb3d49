'use client';
import { type ComponentProps, type ReactNode, useEffect, useId, useState } from 'react';
import { cx } from '@/app/_lib/cx';
import { Input } from './input';

interface TextFieldProps extends Omit<ComponentProps<'input'>, 'onBlur'> {
  readonly label: string;
  readonly name: string;
  /** Help text, shown unless there is an error. */
  readonly hint?: ReactNode;
  /** Called on blur. Returns an error message if invalid. */
  readonly validate?: (value: string) => string | undefined;
  /** A form validation error, shown until the field changes. */
  readonly error?: string | undefined;
  /** Trailing content inside the field. */
  readonly end?: ReactNode;
}

/** A labelled text input with a hint or error below it. */
export function TextField({
  label,
  hint,
  validate,
  error: errorOfForm,
  end,
  onChange,
  ...rest
}: TextFieldProps) {
  const id = useId();
  const [errorOnLeaving, setErrorOnLeaving] = useState<string>();
  // A browser reports an impossible date as empty, which a form would submit as its default.
  useEffect(() => {
    const input = document.getElementById(id);
    if (!(input instanceof HTMLInputElement)) return;
    const { form } = input;
    const refuse = (event: Event): void => {
      if (!input.validity.badInput) return;
      event.preventDefault();
      event.stopPropagation();
      setErrorOnLeaving(badInputText(input));
      input.focus();
    };
    form?.addEventListener('submit', refuse);
    return () => form?.removeEventListener('submit', refuse);
  }, [id]);
  const error = errorOnLeaving ?? errorOfForm;
  const note = error ?? hint;
  return (
    <div className="flex flex-col gap-1.5">
      <label htmlFor={id} className="font-medium">
        {label}
      </label>
      <div className="relative">
        <Input
          {...rest}
          id={id}
          aria-invalid={error !== undefined}
          aria-describedby={note === undefined ? undefined : `${id}-note`}
          className={cx(end !== undefined && 'pr-16')}
          onChange={(event) => {
            if (errorOnLeaving !== undefined) setErrorOnLeaving(validate?.(event.target.value));
            onChange?.(event);
          }}
          onBlur={(event) => setErrorOnLeaving(errorOf(event.target, validate))}
        />
        {end !== undefined && (
          <div className="absolute inset-y-0 right-1 flex items-center">{end}</div>
        )}
      </div>
      {note !== undefined && (
        <div
          id={`${id}-note`}
          className={cx('text-small', error === undefined ? 'text-ink-3' : 'text-critical')}
        >
          {note}
        </div>
      )}
    </div>
  );
}

/** Tabbing through an empty field does not trigger an error. */
function errorOf(
  input: HTMLInputElement,
  validate: TextFieldProps['validate'],
): string | undefined {
  if (input.validity.badInput) return badInputText(input);
  return input.value === '' ? undefined : validate?.(input.value);
}

function badInputText({ type }: HTMLInputElement): string {
  return type === 'number'
    ? 'Enter a number.'
    : 'This date or time is incomplete or does not exist. Correct it, or clear the field.';
}
