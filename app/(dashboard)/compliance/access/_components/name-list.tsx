'use client';
import { type ReactElement, useState } from 'react';
import { formatCount } from '@/common/base/format';

const SHOWN_MAX = 6;

/** The first names, and the others on request. */
export function NameList({ names }: { readonly names: readonly string[] }): ReactElement {
  const [isOpen, setOpen] = useState(false);
  const hidden = isOpen ? 0 : names.length - SHOWN_MAX;
  return (
    <span className="[overflow-wrap:anywhere]">
      {(hidden > 0 ? names.slice(0, SHOWN_MAX) : names).join(', ')}{' '}
      {hidden > 0 && (
        <button type="button" className="underline" onClick={() => setOpen(true)}>
          and {formatCount(hidden)} more
        </button>
      )}
    </span>
  );
}
