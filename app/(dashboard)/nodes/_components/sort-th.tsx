import { ArrowDown, ArrowUp } from 'lucide-react';
import type { ReactNode } from 'react';
import { cx } from '@/app/_lib/cx';
import { directionOf, type NodeParams, type NodeSort } from './node-params';

interface SortableThProps {
  /** Null unless the table is sorted by this column. */
  readonly direction: 'asc' | 'desc' | null;
  readonly onSort: () => void;
  readonly children: string;
  /** A control before the label. */
  readonly before?: ReactNode;
  readonly numeric?: boolean;
  readonly className?: string;
}

interface SortThProps extends Omit<SortableThProps, 'direction'> {
  readonly sort: NodeSort;
  readonly params: Pick<NodeParams, 'sort' | 'dir'>;
}

/** A header of a table of nodes. */
export function SortTh({ sort, params, ...header }: SortThProps) {
  return <SortableTh {...header} direction={params.sort === sort ? directionOf(params) : null} />;
}

/**
 * A column header that sorts without a page load. The label sets the baseline, whichever side the
 * arrow is on.
 */
export function SortableTh({
  direction,
  onSort,
  children,
  before,
  numeric,
  className,
}: SortableThProps) {
  const isHere = direction !== null;
  const Arrow = direction === 'desc' ? ArrowDown : ArrowUp;
  return (
    <th
      scope="col"
      aria-sort={!isHere ? 'none' : direction === 'desc' ? 'descending' : 'ascending'}
      className={cx(
        'h-9 border-b border-line px-3 text-small font-normal whitespace-nowrap text-ink-3 first:pl-4 last:pr-4',
        numeric === true && 'text-right',
        className,
      )}
    >
      {before}
      <button
        type="button"
        onClick={onSort}
        className={cx(
          'group touch-target inline-flex items-baseline gap-1 rounded-sm hover:text-ink',
          numeric === true && 'flex-row-reverse',
          isHere && 'text-ink',
        )}
      >
        {children}
        <Arrow
          aria-hidden
          className={cx('size-3 self-center', !isHere && 'opacity-0 group-hover:opacity-60')}
        />
      </button>
    </th>
  );
}
