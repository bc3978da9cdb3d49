'use client';

import Link from 'next/link';
import type { ReactElement } from 'react';
import { Badge } from '@/app/_components/ui/badge';
import { RowCheckbox } from '@/app/_components/ui/row-checkbox';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import { formatMs, formatPlural, NOT_KNOWN } from '@/common/base/format';
import { availablePercent, percentText } from '@/common/monitoring/availability';
import type { MonitorPage, MonitorRow } from '@/common/monitoring/monitor-view';
import { targetText } from './monitor-form';
import { MonitorState } from './monitor-status';
import { ProbeBar } from './probe-bar';

interface MonitorTableProps {
  readonly page: MonitorPage;
  readonly selected: readonly string[];
  readonly onSelect: (names: readonly string[]) => void;
  readonly onTag: (tag: string) => void;
}

const WIDE_ONLY = 'max-xl:hidden';

export function MonitorTable({ page: { rows, names }, ...rest }: MonitorTableProps): ReactElement {
  const { selected, onSelect } = rest;
  return (
    <Table
      caption="Monitors"
      rowCount={names.length + 1}
      className="[&_table]:table-fixed [&_tbody_tr:last-child>*]:border-b-0"
    >
      <thead>
        <tr>
          <Th className="w-3/5 sm:w-1/3">
            <span className="flex items-center gap-3">
              <RowCheckbox
                label={`Select all ${formatPlural(names.length, 'monitor')}`}
                isOn={selected.length === names.length}
                onChange={(isOn) => onSelect(isOn ? names : [])}
              />
              Monitor
            </span>
          </Th>
          <Th>Status</Th>
          <Th className="w-52 max-sm:hidden xl:w-64">Recent probes</Th>
          <Th numeric className={`${WIDE_ONLY} w-32`}>
            Uptime, 30 days
          </Th>
          <Th numeric className={`${WIDE_ONLY} w-24`}>
            Latency
          </Th>
        </tr>
      </thead>
      <tbody>
        {rows.map((monitor) => (
          <MonitorLine key={monitor.name} monitor={monitor} {...rest} />
        ))}
      </tbody>
    </Table>
  );
}

function MonitorLine({
  monitor,
  selected,
  onSelect,
  onTag,
}: Omit<MonitorTableProps, 'page'> & { monitor: MonitorRow }): ReactElement {
  const { name, title, definition, status, availability } = monitor;
  const month = availability.find(({ days }) => days === 30);
  const uptime = month === undefined ? null : availablePercent(month);
  return (
    <tr className="hover:bg-hover/60">
      <RowTh>
        <div className="flex items-center gap-3">
          <RowCheckbox
            label={`Select ${title}`}
            isOn={selected.includes(name)}
            onChange={(isOn) =>
              onSelect(isOn ? [...selected, name] : selected.filter((other) => other !== name))
            }
          />
          <div className="min-w-0">
            <div className="flex flex-wrap items-center gap-x-1.5">
              <Link
                href={`/monitors/${name}`}
                prefetch={false}
                className="touch-target font-medium [overflow-wrap:anywhere] hover:underline"
              >
                {title}
              </Link>
              {monitor.warnings?.[0] && (
                <Badge>
                  <span className="text-warning">Review settings</span>
                </Badge>
              )}
              {[...new Set(definition?.tags)].map((tag) => (
                <button
                  key={tag}
                  type="button"
                  aria-label={`Filter by tag ${tag}`}
                  className="min-h-6 max-md:hidden"
                  onClick={() => onTag(tag)}
                >
                  <Badge>{tag}</Badge>
                </button>
              ))}
            </div>
            <span className="block truncate text-small text-ink-3">{targetText(definition)}</span>
          </div>
        </div>
        <ProbeBar monitor={monitor} className="h-6 py-0.5 sm:hidden" />
      </RowTh>
      <Td>
        <MonitorState monitor={monitor} />
        {!definition?.paused && (
          <span className="block truncate text-small text-ink-3" title={status?.output}>
            {status?.output}
          </span>
        )}
      </Td>
      <Td className="max-sm:hidden">
        <ProbeBar monitor={monitor} className="h-6" />
      </Td>
      <Td numeric className={WIDE_ONLY}>
        {uptime === null ? NOT_KNOWN : percentText(uptime)}
      </Td>
      <Td numeric className={WIDE_ONLY}>
        {status?.latencyMs == null ? NOT_KNOWN : formatMs(status.latencyMs)}
      </Td>
    </tr>
  );
}
