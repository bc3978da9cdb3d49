import { asCsv, type Cell, forSpreadsheet } from '@/common/base/csv';
import { grouped } from '@/common/base/grouped';
import { type EvidenceReport, evidenceNote, MISSING_TEXTS } from './evidence-report';

const HEADER = [
  ...['as_of', 'node', 'node_id', 'last_report', 'rule_file', 'rule', 'title', 'result', 'since'],
  ...['evidence', 'waiver_owner', 'waiver_reason', 'waiver_expires'],
];

/** A row for each rule on each node, and one for each node without results. */
export function evidenceCsv({ asOf, nodes, results, waivers }: EvidenceReport): string {
  const byNode = grouped(results, ({ nodeId }) => nodeId);
  const byId = new Map(waivers.map((waiver) => [waiver.id, waiver]));
  const rows = nodes.flatMap(({ node, nodeId, lastReport, missing }): Cell[][] => {
    const start = [asOf, node, nodeId, lastReport];
    const why = missing === null ? '' : MISSING_TEXTS[missing];
    const own = byNode.get(nodeId);
    if (own === undefined) return [[...start, '', '', '', 'no-report', '', why, '', '', '']];
    return own.map((one) => {
      const { owner = '', reason = '', expires = '' } = byId.get(one.waiverId ?? '') ?? {};
      const note = one.result === 'no-report' ? why : evidenceNote(one);
      const { ruleFile, rule, title, result, since } = one;
      return [...start, ruleFile, rule, title, result, since, note, owner, reason, expires];
    });
  });
  return forSpreadsheet(asCsv([HEADER, ...rows]));
}
