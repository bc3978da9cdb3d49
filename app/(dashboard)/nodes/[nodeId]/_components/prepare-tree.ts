import type { FactValue } from '@/common/base/fact';
import { formatValue } from '@/common/base/format';
import type { SeriesRow } from '@/common/metrics/range';

/** A leaf of a collector's output, named as in expressions and the CLI. */
export interface TreeLine {
  /** `collector.diskusage./var.pct_used` */
  readonly path: string;
  /** Metrics include their unit; facts are JSON. */
  readonly value: string;
  /** Metric description; empty for facts. */
  readonly help: string;
  /** Sample time; null for facts and for series without samples. */
  readonly atMs: number | null;
}

/** `load5` comes before `load15`. */
const BY_NUMBER = new Intl.Collator('en', { numeric: true });

/** A collector's metrics and facts, sorted by path. */
export function treeLines(
  collector: string,
  rows: readonly SeriesRow[],
  facts: FactValue,
): readonly TreeLine[] {
  const numbers = rows
    .filter(({ metric }) => metric.startsWith(`${collector}.`))
    .map(
      ({ path, lastValue, unit, help, lastMs }): TreeLine => ({
        path: `collector.${path}`,
        value: formatValue(lastValue, unit),
        help,
        atMs: lastMs,
      }),
    );
  const leaves = facts === null ? [] : factLeaves(facts, `collector.${collector}`);
  const labelled = leaves.map(
    ({ path, value }): TreeLine => ({ path, value: JSON.stringify(value), help: '', atMs: null }),
  );
  return [...numbers, ...labelled].sort((a, b) => BY_NUMBER.compare(a.path, b.path));
}

/** Every word must occur in the path or value, case-insensitively. */
export function filterLines(lines: readonly TreeLine[], filter: string): readonly TreeLine[] {
  const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
  return lines.filter(({ path, value }) => {
    const text = `${path} ${value}`.toLowerCase();
    return words.every((word) => text.includes(word));
  });
}

export function linesAsText(lines: readonly TreeLine[]): string {
  return lines.map(({ path, value }) => `${path} = ${value}`).join('\n');
}

interface FactLeaf {
  readonly path: string;
  readonly value: string | number | boolean | null | readonly [] | Readonly<Record<string, never>>;
}

/** Leaves of a fact tree, including empty lists and objects. */
function factLeaves(facts: FactValue, path: string): readonly FactLeaf[] {
  if (typeof facts !== 'object' || facts === null) return [{ path, value: facts }];
  const entries = Object.entries(facts);
  if (entries.length === 0) return [{ path, value: Array.isArray(facts) ? [] : {} }];
  return entries.flatMap(([key, value]) => factLeaves(value as FactValue, `${path}.${key}`));
}
