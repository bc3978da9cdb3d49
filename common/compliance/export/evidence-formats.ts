import type { Evidence } from '../evidence';
import { evidenceCsv } from './evidence-csv';
import { evidenceHtml } from './evidence-html';
import { type EvidenceReport, evidenceReport } from './evidence-report';

export const EVIDENCE_FORMATS = ['csv', 'json', 'html'] as const;
export type EvidenceFormat = (typeof EVIDENCE_FORMATS)[number];

const WRITERS: Readonly<Record<EvidenceFormat, (report: EvidenceReport) => string>> = {
  csv: evidenceCsv,
  json: (report) => `${JSON.stringify(report, null, 2)}\n`,
  html: evidenceHtml,
};

export function evidenceText(evidence: Evidence, format: EvidenceFormat): string {
  return WRITERS[format](evidenceReport(evidence));
}
