'use client';

import { ListFilter } from 'lucide-react';
import type { ReactElement, ReactNode } from 'react';
import { useState } from 'react';
import { cx } from '@/app/_lib/cx';
import { Button } from './button';

interface FilterBarProps {
  /** The text filter, which is always visible. */
  readonly query?: ReactNode;
  /** Whether one of the other filters is set, so that they start unfolded. */
  readonly isActive: boolean;
  readonly children: ReactNode;
}

/** A list's filters. On phones they are folded, which leaves the first screen to the data. */
export function FilterBar({ query, isActive, children }: FilterBarProps): ReactElement {
  const [isOpen, setOpen] = useState(isActive);
  return (
    <search className="flex flex-wrap items-start gap-2">
      <div className="flex w-full items-center gap-2 sm:contents">
        {query}
        <Button
          icon={ListFilter}
          variant={isActive ? 'primary' : 'secondary'}
          aria-expanded={isOpen}
          onClick={() => setOpen(!isOpen)}
          className="sm:hidden"
        >
          Filters
        </Button>
      </div>
      <div className={cx('contents', !isOpen && 'max-sm:hidden')}>{children}</div>
    </search>
  );
}
