import { escapeHtml } from '@/common/expression/jinja/filters/text-filters';
import {
  COMPLIANCE_STATES,
  type ComplianceReport,
  type RuleResult,
  ruleNote,
  stateLabel,
} from '../compliance';
import type { ComplianceExport } from './export-compliance';

export const REPORT_STYLE = `
  @page { size: A4; margin: 15mm }
  body { font: 10pt/1.4 system-ui, sans-serif; color: #15181e; max-width: 60rem; margin: 2rem auto; padding: 0 1rem }
  h1 { font-size: 16pt } h2 { font-size: 11pt; margin: 1.5rem 0 .25rem; break-after: avoid }
  table { width: 100%; border-collapse: collapse } tr { break-inside: avoid }
  th, td { text-align: left; vertical-align: top; padding: .25rem .5rem .25rem 0; border-bottom: 1px solid #c9ced6; overflow-wrap: anywhere }
  th { font-weight: 550 } td:first-child { white-space: nowrap }
  .error, .drifted { color: #b91c1c } .unknown { color: #6d28d9 } .fixed { color: #92400e }`;

/** A self-contained page that prints on A4. */
export function complianceHtml({ host, atMs, reports }: ComplianceExport): string {
  const results = reports.flatMap(({ rules }) => rules);
  const counts = COMPLIANCE_STATES.flatMap((state) => {
    const count = results.filter((rule) => rule.state === state).length;
    return count === 0 ? [] : [`${count} ${stateLabel(state)}`];
  });
  const at = new Date(atMs).toISOString().slice(0, 16).replace('T', ' ');
  const title = escapeHtml(`Compliance report for ${host}`);
  return `<!doctype html>
<html lang="en"><meta charset="utf-8"><title>${title}</title><style>${REPORT_STYLE}</style>
<h1>${title}</h1>
<p>${at} UTC. ${counts.join(', ') || 'No rules'}.</p>
${reports.map(section).join('')}</html>
`;
}

function section({ id, summary, rules }: ComplianceReport): string {
  const head = '<tr><th>State</th><th>Rule</th><th>Found</th></tr>';
  return `<h2>${escapeHtml(`${id}: ${summary}`)}</h2>\n<table>${head}\n${rules.map(row).join('')}</table>\n`;
}

function row(rule: RuleResult): string {
  const cells = [escapeHtml(rule.title ?? rule.name), escapeHtml(ruleNote(rule))];
  const state = `<td class="${rule.state}">${stateLabel(rule.state)}</td>`;
  return `<tr>${state}${cells.map((cell) => `<td>${cell}</td>`).join('')}</tr>\n`;
}
