'use client';
import { Table, Th } from '@/app/_components/ui/table';
import type { OpenIncidentPage } from '@/common/alerting/incident';
import { formatCount } from '@/common/base/format';
import { IncidentTableRow } from './incident-table-row';
import { byStatus, STATUS_LABELS } from './status-text';
import type { AlertSelection } from './use-selection';

interface IncidentListProps {
  readonly page: OpenIncidentPage;
  readonly picked: AlertSelection;
  /** Whether the user may act on incidents. */
  readonly mayAct: boolean;
}

/** Open incidents: unhandled, then acknowledged, then suppressed. */
export function IncidentList({ page, picked, mayAct }: IncidentListProps) {
  return (
    <Table caption="Open alerts" rowCount={page.total + 1} className="cards-on-phones rounded-lg">
      <thead>
        <tr>
          {mayAct && (
            <Th className="w-0">
              <SelectAll picked={picked} count={page.rows.length} />
            </Th>
          )}
          <Th>State</Th>
          <Th>Alert</Th>
          <Th>Firing</Th>
          <Th>Since</Th>
          <Th numeric>ID</Th>
        </tr>
      </thead>
      {byStatus(page.rows).map(({ standing, rows }) => (
        <tbody key={standing}>
          <tr className="bg-canvas">
            <th
              scope="rowgroup"
              colSpan={mayAct ? 6 : 5}
              className="h-8 border-b border-line px-4 text-left text-small font-medium text-ink-2"
            >
              {STATUS_LABELS[standing]}
              <span className="ml-2 font-normal text-ink-3">
                {formatCount(page.counts[standing])}
              </span>
            </th>
          </tr>
          {rows.map((row) => (
            <IncidentTableRow
              key={row.id}
              row={row}
              isSelected={picked.selected.has(row.id)}
              onSelect={mayAct ? () => picked.toggle(row.id) : undefined}
            />
          ))}
        </tbody>
      ))}
    </Table>
  );
}

interface SelectAllProps {
  readonly picked: AlertSelection;
  /** Number of listed alerts. */
  readonly count: number;
}

/** Allows bulk acknowledgement after an alert storm. */
function SelectAll({ picked: { selected, toggleAll }, count }: SelectAllProps) {
  return (
    <input
      type="checkbox"
      checked={selected.size === count}
      ref={(box) => {
        if (box !== null) box.indeterminate = selected.size > 0 && selected.size < count;
      }}
      onChange={toggleAll}
      aria-label="Select all in this list"
      className="block size-4 accent-(--accent)"
    />
  );
}
