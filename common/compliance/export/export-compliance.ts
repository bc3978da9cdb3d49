import type { ComplianceReport } from '../compliance';
import { complianceCsv } from './compliance-csv';
import { complianceHtml } from './compliance-html';
import { complianceJunit } from './compliance-junit';
import { complianceSarif } from './compliance-sarif';

/** A host's compliance status, for export. */
export interface ComplianceExport {
  readonly host: string;
  readonly atMs: number;
  readonly reports: readonly ComplianceReport[];
}

/** One function per format. */
const FORMATS = {
  junit: complianceJunit,
  sarif: complianceSarif,
  csv: complianceCsv,
  html: complianceHtml,
} as const satisfies Readonly<Record<string, (of: ComplianceExport) => string>>;

export const EXPORT_FORMATS = ['junit', 'sarif', 'csv', 'html'] as const;
type ExportFormat = keyof typeof FORMATS;

export function exportCompliance(of: ComplianceExport, format: ExportFormat): string {
  return FORMATS[format](of);
}
