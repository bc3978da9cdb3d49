import { ArrowDown, ArrowUp } from 'lucide-react';
import Link from 'next/link';
import type { ComponentProps, ReactNode } from 'react';
import { cx } from '@/app/_lib/cx';

interface TableProps {
  /** For screen readers; sighted users have the page heading. */
  readonly caption: string;
  readonly children: ReactNode;
  /** Total rows, for paginated tables. */
  readonly rowCount?: number;
  readonly className?: string;
}

/** A semantic table that scrolls within its container. */
export function Table({ caption, children, rowCount, className }: TableProps) {
  return (
    <div className={cx('overflow-x-auto', className)}>
      <table className="w-full border-collapse text-left" aria-rowcount={rowCount}>
        <caption className="sr-only">{caption}</caption>
        {children}
      </table>
    </div>
  );
}

interface ThProps {
  readonly children: ReactNode;
  readonly numeric?: boolean;
  /** For sortable columns: the sort link and current direction. */
  readonly sort?: { readonly href: string; readonly now: 'ascending' | 'descending' | 'none' };
  readonly className?: string;
}

export function Th({ children, numeric = false, sort, className }: ThProps) {
  return (
    <th
      scope="col"
      aria-sort={sort?.now}
      className={cx(
        'h-9 border-b border-line px-3 text-small font-normal whitespace-nowrap text-ink-3 first:pl-4 last:pr-4',
        numeric && 'text-right',
        className,
      )}
    >
      {sort === undefined ? (
        children
      ) : (
        <Link
          href={sort.href}
          scroll={false}
          className={cx(
            'group inline-flex items-baseline gap-1 rounded-sm hover:text-ink',
            sort.now !== 'none' && 'text-ink',
          )}
        >
          {children}
          <SortArrow now={sort.now} />
        </Link>
      )}
    </th>
  );
}

interface TableHeadProps {
  readonly columns: readonly string[];
  /** Visually hidden header for a trailing action column. */
  readonly action?: string;
}

/** Plain headers. Use `Th` for sortable or numeric columns. */
export function TableHead({ columns, action }: TableHeadProps) {
  return (
    <thead>
      <tr>
        {columns.map((column) => (
          <Th key={column}>{column}</Th>
        ))}
        {action !== undefined && (
          <Th>
            <span className="sr-only">{action}</span>
          </Th>
        )}
      </tr>
    </thead>
  );
}

function SortArrow({ now }: { now: 'ascending' | 'descending' | 'none' }) {
  const Arrow = now === 'descending' ? ArrowDown : ArrowUp;
  return (
    <Arrow
      aria-hidden
      className={cx('size-3 self-center', now === 'none' && 'opacity-0 group-hover:opacity-60')}
    />
  );
}

interface TdProps extends ComponentProps<'td'> {
  readonly numeric?: boolean;
  /** Column label for `cards-on-phones` tables, which hide their headers. */
  readonly label?: string;
}

export function Td({ numeric = false, label, className, ...rest }: TdProps) {
  return (
    <td
      {...rest}
      data-label={label}
      className={cx(CELL, numeric && 'text-right tabular-nums', className)}
    />
  );
}

/** Row header cell. */
export function RowTh({ className, ...rest }: ComponentProps<'th'>) {
  return <th {...rest} scope="row" className={cx(CELL, 'font-normal', className)} />;
}

const CELL = 'h-10 border-b border-line px-3 py-1.5 align-middle first:pl-4 last:pr-4';
