'use client';
import { Button } from '@/app/_components/ui/button';
import { Table, Th } from '@/app/_components/ui/table';
import { cx } from '@/app/_lib/cx';
import { formatPlural } from '@/common/base/format';
import type { CheckSort } from '@/common/monitoring/check-query';
import type { CheckPage } from '@/common/monitoring/check-view';
import type { CheckChange, CheckParams } from './check-params';
import { CheckTableRow } from './check-table-row';
import { NoChecks } from './no-checks';
import { idOf } from './use-checks';

interface CheckListProps {
  readonly page: CheckPage;
  readonly params: CheckParams;
  readonly isOld: boolean;
  readonly onChange: (change: CheckChange) => void;
  readonly onHold: (held: boolean) => void;
}

/** Individual checks, shown as cards on phones. */
export function CheckList({ page, params, isOld, onChange, onHold }: CheckListProps) {
  return (
    <>
      <section
        aria-label="Checks"
        aria-busy={isOld}
        onPointerEnter={() => onHold(true)}
        onPointerLeave={() => onHold(false)}
        className={cx(
          'min-w-0 rounded-lg border border-line bg-surface transition-opacity',
          isOld && 'opacity-60',
        )}
      >
        {page.rows.length === 0 ? (
          <NoChecks />
        ) : (
          <Table caption="Checks" rowCount={page.total + 1} className="cards-on-phones rounded-lg">
            <thead>
              <tr>
                <SortedTh sort="worst" params={params} onChange={onChange}>
                  State
                </SortedTh>
                <SortedTh sort="check" params={params} onChange={onChange}>
                  Check
                </SortedTh>
                <SortedTh sort="node" params={params} onChange={onChange}>
                  Node
                </SortedTh>
                <Th>Output</Th>
                <SortedTh sort="since" params={params} onChange={onChange}>
                  Since
                </SortedTh>
              </tr>
            </thead>
            <tbody>
              {page.rows.map((row) => (
                <CheckTableRow key={idOf(row)} row={row} />
              ))}
            </tbody>
          </Table>
        )}
      </section>
      <nav aria-label="Pages" className="flex items-center gap-2 text-ink-2 empty:hidden">
        {params.after !== null && <Button onClick={() => onChange({ after: null })}>First</Button>}
        {page.next !== null && <Button onClick={() => onChange({ after: page.next })}>Next</Button>}
        {(params.after !== null || page.next !== null) && (
          <span>
            {page.rows.length} of {formatPlural(page.total, 'check')}
          </span>
        )}
      </nav>
    </>
  );
}

interface SortedThProps {
  readonly sort: CheckSort;
  readonly params: CheckParams;
  readonly onChange: (change: CheckChange) => void;
  readonly children: string;
}

/** Each sort has a fixed direction: worst first, newest first or alphabetical. */
function SortedTh({ sort, params, onChange, children }: SortedThProps) {
  const isNow = params.sort === sort;
  const direction = sort === 'since' ? 'descending' : 'ascending';
  return (
    <th
      scope="col"
      aria-sort={isNow ? direction : 'none'}
      className="h-9 border-b border-line px-3 text-small font-normal whitespace-nowrap text-ink-3 first:pl-4 last:pr-4"
    >
      <button
        type="button"
        onClick={() => onChange({ sort })}
        className={cx('touch-target rounded-sm hover:text-ink', isNow && 'font-medium text-ink')}
      >
        {children}
        {isNow && <span aria-hidden> {sort === 'since' ? '↓' : '↑'}</span>}
      </button>
    </th>
  );
}
