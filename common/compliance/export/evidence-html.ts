import { formatCount, formatPlural } from '@/common/base/format';
import { grouped } from '@/common/base/grouped';
import { escapeHtml } from '@/common/expression/jinja/filters/text-filters';
import { REPORT_STYLE } from './compliance-html';
import {
  type EvidenceReport,
  evidenceNote,
  MISSING_TEXTS,
  type ReportResult,
  type ResultWord,
} from './evidence-report';

const STYLE = `${REPORT_STYLE}
  h2 { font-size: 13pt } h3 { font-size: 10pt; margin: 1.25rem 0 .25rem; break-after: avoid }
  h3 small { font-weight: 400 } p { margin: .35rem 0; overflow-wrap: anywhere }
  td:first-child { white-space: normal } @media (min-width: 40rem) { td { min-width: 5rem } }`;

/** These results list only their nodes, which keeps a large fleet printable. */
const BRIEF: Readonly<Partial<Record<ResultWord, string>>> = {
  'no-report': 'No report',
  'not-run': 'Not run yet',
  compliant: 'Compliant',
  'not-applicable': 'Not applicable',
};

/** A self-contained page that prints on A4. */
export function evidenceHtml(report: EvidenceReport): string {
  const { asOf, group, results } = report;
  const title = escapeHtml(`Compliance report for ${group ? `group ${group}` : 'all nodes'}`);
  const byRule = [...grouped(results, ({ ruleFile, rule }) => `${ruleFile} ${rule}`)];
  return `<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${title}, ${minuteOf(asOf)} UTC</title><style>${STYLE}</style>
<h1>${title}</h1>
${summary(report)}<h2>Missing reports</h2>
${missingReports(report)}<h2>Waivers</h2>
${waiverTable(report)}<h2>Rules</h2>
${byRule
  .sort(([one], [other]) => one.localeCompare(other))
  .map(([, own]) => ruleSection(own))
  .join('')}</html>
`;
}

function summary({ asOf, created, score, counts, nodes }: EvidenceReport): string {
  const found = Object.entries(counts).filter(([, count]) => count > 0);
  const missing = nodes.filter((node) => node.missing !== null).length;
  const passed = `${formatCount(score.passed)} of ${formatCount(score.counted)} results pass`;
  return [
    `As of ${minuteOf(asOf)}. Created ${minuteOf(created)}. All times are UTC.`,
    `${formatPlural(nodes.length, 'node')}, ${formatCount(missing)} without a report.`,
    score.percent === null
      ? 'No score: no result counts.'
      : `Score: ${score.percent} % (${passed}).`,
    `Results: ${found.map(([word, count]) => `${formatCount(count)} ${word}`).join(', ') || 'none'}.`,
    'Errors, unknown results and the rules of nodes that stopped reporting count as not passing. Waived, not-run and not-applicable results are not scored, nor are nodes without any results.',
  ]
    .map(paragraph)
    .join('');
}

function missingReports({ nodes }: EvidenceReport): string {
  const rows = nodes.flatMap(({ node, missing, lastReport }) =>
    missing === null ? [] : [[node, MISSING_TEXTS[missing], minuteOf(lastReport)]],
  );
  return table(['Node', 'Reason', 'Last report'], rows) || paragraph('None.');
}

function waiverTable({ waivers }: EvidenceReport): string {
  const rows = waivers.map(({ ruleFile, title, scope, reason, owner, ...waiver }) => [
    ...[`${ruleFile}: ${title || 'all rules'}`, scope, reason, owner],
    ...[`${minuteOf(waiver.created)} by ${waiver.createdBy}`, minuteOf(waiver.expires)],
  ]);
  const header = ['Rule', 'Scope', 'Reason', 'Owner', 'Created', 'Expires'];
  return table(header, rows) || paragraph('None.');
}

function ruleSection(results: readonly ReportResult[]): string {
  const { title = '', ruleFile = '' } = results[0] ?? {};
  const rows = results
    .filter(({ result }) => !(result in BRIEF))
    .map((one) => [one.node, one.result, minuteOf(one.since), evidenceNote(one)]);
  const lists = Object.entries(BRIEF).flatMap(([word, label]) => {
    const names = results.filter(({ result }) => result === word).map(({ node }) => node);
    return names.length === 0 ? [] : `${label} (${formatCount(names.length)}): ${names.join(', ')}`;
  });
  return `<h3>${escapeHtml(title)} <small>${escapeHtml(ruleFile)}</small></h3>
${table(['Node', 'Result', 'Since', 'Evidence'], rows)}${lists.map(paragraph).join('')}`;
}

/** Empty without rows. */
function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const row = (tag: string, cells: readonly string[]): string =>
    `<tr>${cells.map((cell) => `<${tag}>${escapeHtml(cell)}</${tag}>`).join('')}</tr>\n`;
  if (rows.length === 0) return '';
  return `<table><thead>${row('th', header)}</thead>${rows.map((cells) => row('td', cells)).join('')}</table>\n`;
}

function paragraph(text: string): string {
  return `<p>${escapeHtml(text)}</p>\n`;
}

function minuteOf(iso: string | null): string {
  return iso?.slice(0, 16).replace('T', ' ') ?? 'unknown';
}
