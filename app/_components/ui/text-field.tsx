'use client';
import { type ComponentProps, type ReactNode, useId, useState } from 'react';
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
          onBlur={(event) => setErrorOnLeaving(errorOf(event.target.value, validate))}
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
function errorOf(value: string, validate: TextFieldProps['validate']): string | undefined {
  return value === '' ? undefined : validate?.(value);
}
