'use client';
import { ChevronDown } from 'lucide-react';
import { type ReactNode, useId } from 'react';
import { cx } from '@/app/_lib/cx';

interface SelectFieldProps<T extends string> {
  readonly label: string;
  readonly options: readonly { readonly value: T; readonly label: string }[];
  readonly value: T;
  readonly onChange: (value: T) => void;
  /** Places the label beside the field, for toolbars. */
  readonly isInline?: boolean;
  /** Help text below the field. */
  readonly hint?: ReactNode;
}

/** A labelled native select. */
export function SelectField<T extends string>({
  label,
  options,
  value,
  onChange,
  isInline = false,
  hint,
}: SelectFieldProps<T>) {
  const id = useId();
  return (
    <div className={cx('flex min-w-0', isInline ? 'items-center gap-2' : 'flex-col gap-1.5')}>
      <label htmlFor={id} className={isInline ? 'text-ink-2' : 'font-medium'}>
        {label}
      </label>
      <div className={cx('relative', isInline && 'min-w-40 flex-1')}>
        <select
          id={id}
          value={value}
          aria-describedby={hint === undefined ? undefined : `${id}-note`}
          onChange={({ target }) => {
            const chosen = options.find((option) => option.value === target.value);
            if (chosen !== undefined) onChange(chosen.value);
          }}
          className="h-8 w-full appearance-none truncate rounded-md border border-line-strong bg-surface pr-8 pl-2.5 text-ink transition-colors hover:border-ink-3 max-md:h-11 max-md:text-[16px]"
        >
          {options.map((option) => (
            <option key={option.value} value={option.value}>
              {option.label}
            </option>
          ))}
        </select>
        <ChevronDown
          aria-hidden
          className="pointer-events-none absolute top-1/2 right-2.5 size-4 -translate-y-1/2 text-ink-3"
        />
      </div>
      {hint !== undefined && (
        <div id={`${id}-note`} className="text-small text-ink-3">
          {hint}
        </div>
      )}
    </div>
  );
}
