'use client';
import type { ReactElement } from 'react';
import { useMayEdit } from '@/app/_lib/role';

interface RowCheckboxProps {
  readonly label: string;
  readonly isOn: boolean;
  readonly onChange: (isOn: boolean) => void;
}

/** Selects rows for a bulk action. Viewers and phones do not get it. */
export function RowCheckbox({ label, isOn, onChange }: RowCheckboxProps): ReactElement | null {
  if (!useMayEdit()) return null;
  return (
    <input
      type="checkbox"
      aria-label={label}
      checked={isOn}
      onChange={({ target }) => onChange(target.checked)}
      className="size-4 shrink-0 accent-accent max-md:hidden"
    />
  );
}
