import { ruleNote } from '../compliance';
import type { ComplianceExport } from './export-compliance';

/** SARIF 2.1.0 (OASIS) for code scanning tools. Each deviation points to its rule file. */
export function complianceSarif({ host, reports }: ComplianceExport): string {
  const all = reports.flatMap((report) => report.rules.map((rule) => ({ report, rule })));
  const idOf = ({ report, rule }: (typeof all)[number]) => `${report.id}/${rule.name}`;
  const rules = all.map((each) => ({
    id: idOf(each),
    shortDescription: { text: each.rule.title ?? each.rule.name },
    fullDescription: { text: each.report.summary },
  }));
  const results = all
    .filter(({ rule }) => ['drifted', 'error', 'unknown'].includes(rule.state))
    .map((each) => ({
      ruleId: idOf(each),
      level: each.rule.state === 'unknown' ? 'warning' : 'error',
      message: { text: `${host}: ${ruleNote(each.rule) || each.rule.state}` },
      locations: [{ physicalLocation: { artifactLocation: { uri: uriOf(each.report.path) } } }],
    }));
  const driver = { name: 'OpsBro', rules };
  const log = { version: '2.1.0', $schema: SCHEMA, runs: [{ tool: { driver }, results }] };
  return `${JSON.stringify(log, null, 2)}\n`;
}

const SCHEMA = 'https://json.schemastore.org/sarif-2.1.0.json';

function uriOf(path: string): string {
  const uri = path.split('/').map(encodeURIComponent).join('/');
  return path.startsWith('/') ? `file://${uri}` : uri;
}
