import { AppError } from '@/common/base/errors';
import type { Report } from '@/common/protocol/report';
import { EVENT_SECTIONS } from '@/common/protocol/report-sections';
import type { PreparedAppend } from '@/server/metrics/storage/sample-store';
import type { VitalValues } from './vitals';

/** A report whose samples are translated and checked, ready to be written. */
export interface CheckedReport {
  readonly nodeId: string;
  readonly report: Report;
  /** The sender's current epoch. The report may belong to an earlier one. */
  readonly currentEpoch: string;
  readonly append: PreparedAppend;
  readonly vitals: VitalValues;
}

/** Whether it contains anything besides samples. */
export function hasParts(report: Report): boolean {
  return Object.values(report).some(
    (part) => part !== report.frames && Array.isArray(part) && part.length > 0,
  );
}

/** Whether it has events or documents, which are urgent and need statements of their own. */
export function hasEvents(report: Report): boolean {
  return report.documents.length > 0 || EVENT_SECTIONS.some((name) => report[name].length > 0);
}

/** Rejects reports of a blocked node, even on a connection that is still open. */
export class NotAdmittedError extends AppError {
  constructor() {
    super('BUSY', 'This node is no longer admitted. Open another session.');
    this.name = 'NotAdmittedError';
  }
}
