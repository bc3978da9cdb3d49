import { formatPlural } from '@/common/base/format';
import { grouped } from '@/common/base/grouped';
import type { MonitorImport } from '@/common/monitoring/monitor-view';

interface Printer {
  table(columns: string[], rows: string[][]): void;
  line(text: string): void;
}

/** The preview or result of an import, with everything that is not carried over. */
export function printImport(out: Printer, result: MonitorImport): void {
  const { lines, tool, channels = [], notes = [] } = result;
  if (tool === undefined) {
    const rows = lines.map(({ line, outcome, name, error }) => [`${line}`, outcome, error || name]);
    out.table(['line', 'result', 'monitor'], rows);
    section(
      out,
      'Warnings:',
      lines.flatMap(({ line, notes: own = [] }) => own.map((note) => `Line ${line}: ${note}`)),
    );
    return;
  }
  out.table(
    ['result', 'monitor', 'name'],
    lines.map(({ outcome, title = '', name }) => [outcome, title, name]),
  );
  if (channels.length > 0)
    out.table(
      ['result', 'channel', 'destination', 'newly routed'],
      channels.map(({ outcome, name, target, routed }) => [
        outcome,
        name,
        target,
        routed === 0 ? '' : formatPlural(routed, 'monitor'),
      ]),
    );
  const all = [...lines, ...channels.map((one) => ({ ...one, title: `Channel ${one.name}` }))];
  section(
    out,
    'Not imported:',
    all.flatMap(({ title, error }) =>
      error === '' ? [] : `${title}: ${error.replace(/\.?$/, '.')}`,
    ),
  );
  const noted = all.flatMap(({ title, notes: own = [] }) => own.map((note) => ({ title, note })));
  section(out, `Differences from ${tool}:`, [
    ...[...grouped(noted, ({ note }) => note)].map(
      ([note, own]) => `${own.map(({ title }) => title).join(', ')}: ${note}`,
    ),
    ...notes,
  ]);
}

function section(out: Printer, heading: string, texts: readonly string[]): void {
  if (texts.length > 0) out.line(`\n${heading}`);
  for (const text of texts) out.line(`  ${text.replace(/\p{C}+/gu, ' ')}`);
}

/** `Added 38 monitors and 2 channels; 3 cannot be imported.` */
export function importSummary(result: MonitorImport, isDryRun: boolean): string {
  const { lines, channels = [], pending } = result;
  const count = (rows: readonly { outcome: string }[], wanted: string): number =>
    rows.filter(({ outcome }) => outcome === wanted).length;
  const added = [
    formatPlural(count(lines, 'add'), 'monitor'),
    ...(channels.length > 0 ? [formatPlural(count(channels, 'add'), 'channel')] : []),
  ];
  const left = count([...lines, ...channels], 'unsupported');
  const rest = left > 0 ? `; ${left} cannot be imported` : '';
  return `${isDryRun ? 'Would add' : 'Added'} ${added.join(' and ')}${rest}. ${pending}`.trim();
}
