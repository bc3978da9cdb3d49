import { asCsv, forSpreadsheet } from '@/common/base/csv';
import { ruleNote } from '../compliance';
import type { ComplianceExport } from './export-compliance';

/** A row for each rule. */
export function complianceCsv({ host, reports }: ComplianceExport): string {
  const rows = reports.flatMap(({ id, mode, rules }) =>
    rules.map((rule) => {
      const since = new Date(rule.sinceMs).toISOString();
      const title = rule.title ?? rule.name;
      return [host, id, rule.name, rule.type, mode, rule.state, since, ruleNote(rule), title];
    }),
  );
  return forSpreadsheet(
    asCsv([['node', 'rules', 'rule', 'type', 'mode', 'state', 'since', 'found', 'title'], ...rows]),
  );
}
