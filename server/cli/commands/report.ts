import { z } from 'zod';
import { csvCell } from '@/common/base/csv';
import { AppError } from '@/common/base/errors';
import {
  REPORT_COLUMNS,
  REPORT_KINDS,
  reportCsvRows,
  reportPeriodText,
} from '@/common/monitoring/availability-report';
import { defineCommand } from '../define-command';
import { flag, SERVER_OPTIONS, text } from '../options';

export const REPORT_COMMANDS = [
  defineCommand({
    path: 'report availability',
    summary: 'Show the availability of monitors, roles and nodes in a calendar month.',
    options: {
      ...SERVER_OPTIONS,
      month: text('month', 'A month such as 2026-03, previous, or current (the default).').default(
        'current',
      ),
      timeZone: text('zone', 'Time zone of the month. Default: UTC.').default('UTC'),
      kind: z.enum(REPORT_KINDS).describe('Show only monitors, roles or nodes.').optional(),
      search: text('text', 'Show only names and IDs that contain this text.').optional(),
      csv: flag('Print CSV.'),
    },
    arguments: {},
    async run({ options, client, out }) {
      const { month, timeZone, kind, search, csv, json } = options;
      if (csv && json) throw new AppError('INVALID', 'Use either --csv or --json.');
      const report = await client(options).api.reports.availability.query({
        month,
        timeZone,
        kind,
        search,
      });
      if (json) return out.json(report);
      if (report.timeZoneWarning !== undefined) out.error(`Warning: ${report.timeZoneWarning}`);
      if (csv) {
        for (const cells of reportCsvRows(report)) out.line(cells.map(csvCell).join(','));
        return;
      }
      out.line(`Availability from ${reportPeriodText(report)}`);
      if (report.warnings.length > 0) out.line(`Incomplete report. ${report.warnings.join(' ')}`);
      out.line();
      out.table(
        ['kind', 'name', ...Object.keys(REPORT_COLUMNS).map((title) => title.toLowerCase())],
        report.rows.map((row) => [
          row.kind,
          row.name,
          ...Object.values(REPORT_COLUMNS).map((cell) => cell(row)),
        ]),
      );
      out.line();
      for (const sentence of report.rule) out.line(sentence);
    },
  }),
];
