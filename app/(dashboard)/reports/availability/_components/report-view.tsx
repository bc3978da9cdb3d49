'use client';

import { CalendarDays, Download, Printer } from 'lucide-react';
import type { ReactNode } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { PageHeader } from '@/app/_components/ui/page-header';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import { WarningList } from '@/app/_components/ui/warning-list';
import { saveFile } from '@/app/_lib/save-file';
import { asCsv } from '@/common/base/csv';
import { formatMinute } from '@/common/base/format';
import {
  type AvailabilityReport,
  type AvailabilityRow,
  REPORT_COLUMNS,
  REPORT_KINDS,
  reportCsvRows,
  reportPeriodText,
} from '@/common/monitoring/availability-report';
import { KIND_LABELS, monthLabel } from './report-params';

interface ReportViewProps {
  readonly report: AvailabilityReport;
  readonly search: string;
  /** The filter. */
  readonly children: ReactNode;
}

export function ReportView({ report, search, children }: ReportViewProps) {
  const { month, warnings, rule, rows } = report;
  // Spreadsheets need the byte order mark to detect UTF-8.
  const download = () =>
    saveFile(`availability-${month}.csv`, `\ufeff${asCsv(reportCsvRows(report))}`, 'text/csv');
  return (
    <>
      <PageHeader
        title={`Availability in ${monthLabel(month)}`}
        note={`${reportPeriodText(report)}${search === '' ? '' : `. Names that contain “${search}”.`}`}
        actions={
          <div className="flex gap-2 print:hidden">
            <Button icon={Download} onClick={download}>
              Download CSV
            </Button>
            <Button icon={Printer} onClick={() => window.print()}>
              Print
            </Button>
          </div>
        }
      />
      {children}
      {report.timeZoneWarning !== undefined && <WarningList warnings={[report.timeZoneWarning]} />}
      {warnings.length > 0 && (
        <WarningList warnings={[`Incomplete report. ${warnings.join(' ')}`]} />
      )}
      {rows.length === 0 && (
        <EmptyState icon={CalendarDays} title="Nothing to report">
          No monitor, service or node matches. Choose another month or clear the filters.
        </EmptyState>
      )}
      {REPORT_KINDS.map((kind) => (
        <ReportTable
          key={kind}
          title={KIND_LABELS[kind]}
          timeZone={report.timeZone}
          rows={rows.filter((row) => row.kind === kind)}
        />
      ))}
      <Card title="How availability is calculated" className="break-inside-avoid">
        <ul className="flex max-w-4xl list-disc flex-col gap-1 pl-4 text-ink-2">
          {rule.map((sentence) => (
            <li key={sentence}>{sentence}</li>
          ))}
        </ul>
      </Card>
    </>
  );
}

function hrefOf({ kind, id }: AvailabilityRow): string {
  return kind === 'role' ? '/cluster/services' : `/${kind}s/${encodeURIComponent(id)}`;
}

interface ReportTableProps {
  readonly title: string;
  readonly timeZone: string;
  readonly rows: readonly AvailabilityRow[];
}

/** Not paginated, so that it prints whole. */
function ReportTable({ title, timeZone, rows }: ReportTableProps) {
  if (rows.length === 0) return null;
  const columns = Object.entries(REPORT_COLUMNS);
  return (
    <Card flush title={title} note={rows.length}>
      <Table
        caption={title}
        className="cards-on-phones print:text-small print:[&_:is(td,th)]:h-7 [&_tbody_tr:last-child>*]:border-b-0 [&_td]:whitespace-nowrap"
      >
        <thead>
          <tr>
            <Th>Name</Th>
            {columns.map(([label]) => (
              <Th key={label} numeric className="w-[12%]">
                {label}
              </Th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={row.id}>
              <RowTh>
                <a
                  href={hrefOf(row)}
                  className="font-medium [overflow-wrap:anywhere] hover:underline"
                >
                  {row.name}
                </a>
                {row.sinceMs !== undefined && (
                  <span className="block text-small text-ink-3">
                    since {formatMinute(row.sinceMs, timeZone)}
                  </span>
                )}
              </RowTh>
              {columns.map(([label, cell]) => (
                <Td key={label} numeric label={label}>
                  {cell(row)}
                </Td>
              ))}
            </tr>
          ))}
        </tbody>
      </Table>
    </Card>
  );
}
