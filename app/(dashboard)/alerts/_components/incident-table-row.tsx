import Link from 'next/link';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { RowTh, Td } from '@/app/_components/ui/table';
import { cx } from '@/app/_lib/cx';
import type { IncidentRow } from '@/common/alerting/incident';
import { NotificationStatus } from './notification-status';
import { SeverityStatus } from './severity-status';
import { openText } from './status-text';

interface IncidentTableRowProps {
  readonly row: IncidentRow;
  readonly isSelected: boolean;
  /** Set if the user may act on the incident. */
  readonly onSelect: (() => void) | undefined;
}

/** An incident with its notification status. */
export function IncidentTableRow({ row, isSelected, onSelect }: IncidentTableRowProps) {
  const { id, title, severity, openedMs } = row;
  return (
    <tr
      className={cx('relative align-top', isSelected ? 'bg-accent-tint/50' : 'hover:bg-hover/60')}
    >
      {onSelect !== undefined && (
        <Td className="w-0 pr-0 align-top max-sm:absolute max-sm:right-4 max-sm:w-auto">
          <input
            type="checkbox"
            checked={isSelected}
            onChange={onSelect}
            aria-label={`Select ${title}`}
            className="touch-target relative mt-1 block size-4 accent-(--accent)"
          />
        </Td>
      )}
      <Td className="w-28 align-top">
        <SeverityStatus severity={severity} handling={row.handling} />
      </Td>
      <RowTh className="align-top">
        <Link
          href={`/alerts/${id}`}
          prefetch={false}
          data-alert={id}
          className="touch-target rounded-sm font-medium text-ink hover:underline [overflow-wrap:anywhere]"
        >
          {title}
        </Link>
        <p className="text-small text-ink-3 [overflow-wrap:anywhere]">
          <NotificationStatus row={row} />
        </p>
      </RowTh>
      <Td
        label="Firing"
        className={cx(
          'align-top whitespace-nowrap text-ink-2',
          row.subjects === 1 && 'max-sm:hidden!',
        )}
      >
        {openText(row)}
      </Td>
      <Td label="Since" className="align-top whitespace-nowrap text-ink-2">
        <RelativeTime atMs={openedMs} />
      </Td>
      <Td numeric label="ID" className="align-top text-ink-3 max-sm:hidden!">
        {id}
      </Td>
    </tr>
  );
}
