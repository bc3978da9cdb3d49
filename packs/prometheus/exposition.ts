import type { MetricFamily, PrometheusSeries } from '@/common/metrics/promql/describe-series';

/** One line with a value. */
export interface ExposedSample {
  /** The raw series text, which serves as its identity. */
  readonly series: string;
  /** May be NaN or infinite. */
  readonly value: number;
  readonly atMs: number | undefined;
}

export interface Exposition {
  readonly samples: readonly ExposedSample[];
  /** By the name that `# TYPE` and `# HELP` give. */
  readonly families: ReadonlyMap<string, MetricFamily>;
  /** The first malformed lines. */
  readonly malformed: readonly string[];
  readonly malformedCount: number;
}

const SHOWN_LINES_MAX = 3;
const LINE_LENGTH_MAX = 16_384;

/** Series, value, timestamp, and an ignored exemplar after `#`. Each part matches unambiguously. */
const SAMPLE =
  /^([a-zA-Z_:][\w:]*(?:[ \t]*\{(?:[^"}]|"(?:[^"\\]|\\.)*")*\})?)[ \t]*(?<=[ \t}])([^\s#]+)(?:[ \t]+([^\s#]+))?(?:[ \t]+#.*)?[ \t]*$/;
const COMMENT = /^#[ \t]+(HELP|TYPE)[ \t]+([a-zA-Z_:][\w:]*)(?:[ \t]+(.*))?$/;
const NUMBER = /^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$/i;
const LABEL = /^[ \t]*([a-zA-Z_]\w*)[ \t]*=[ \t]*"((?:[^"\\]|\\.)*)"[ \t]*(?:,|$)/;

/**
 * Reads Prometheus' text format 0.0.4, or OpenMetrics 1.0, whose times are in seconds.
 * Source: https://prometheus.io/docs/instrumenting/exposition_formats/
 */
export function readExposition(text: string, isOpenMetrics: boolean): Exposition {
  const samples: ExposedSample[] = [];
  const families = new Map<string, { type: string; help: string }>();
  const malformed: string[] = [];
  let malformedCount = 0;
  const timeFactor = isOpenMetrics ? 1_000 : 1;
  for (const line of text.split('\n')) {
    if (line.startsWith('#')) noteFamily(families, line);
    else if (line.trim() !== '') {
      const sample = readSample(line.trim(), timeFactor);
      if (sample !== undefined) samples.push(sample);
      else if (++malformedCount <= SHOWN_LINES_MAX) malformed.push(line.trim().slice(0, 120));
    }
  }
  return { samples, families, malformed, malformedCount };
}

function noteFamily(families: Map<string, { type: string; help: string }>, line: string): void {
  const [, what, name, content = ''] = COMMENT.exec(line) ?? [];
  if (name === undefined) return;
  const family = families.get(name) ?? { type: 'unknown', help: '' };
  families.set(name, family);
  if (what === 'TYPE') family.type = content.trim();
  else family.help = unescaped(content);
}

function readSample(line: string, timeFactor: number): ExposedSample | undefined {
  if (line.length > LINE_LENGTH_MAX) return undefined;
  const [, series, valueText = '', time] = SAMPLE.exec(line) ?? [];
  const value = numberOf(valueText);
  const at = time === undefined ? undefined : numberOf(time);
  if (series === undefined || value === undefined) return undefined;
  if (time !== undefined && !Number.isFinite(at)) return undefined;
  return { series, value, atMs: at === undefined ? undefined : Math.round(at * timeFactor) };
}

function numberOf(text: string): number | undefined {
  if (NUMBER.test(text)) return Number(text);
  const [, sign, word = ''] = /^([+-]?)(nan|inf|infinity)$/i.exec(text) ?? [];
  if (word === '') return undefined;
  if (word.toLowerCase() === 'nan') return Number.NaN;
  return sign === '-' ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
}

/**
 * @param written such as `node_cpu_seconds_total{cpu="0",mode="idle"}`
 * @returns `undefined` if malformed
 */
export function readSeries(written: string): PrometheusSeries | undefined {
  const open = written.indexOf('{');
  if (open === -1) return { name: written, labels: [] };
  const labels: (readonly [string, string])[] = [];
  let rest = written.slice(open + 1, -1).trim();
  while (rest !== '') {
    const [all, name, value] = LABEL.exec(rest) ?? [];
    if (all === undefined || name === undefined || value === undefined) return undefined;
    labels.push([name, unescaped(value)]);
    rest = rest.slice(all.length).trimStart();
  }
  return { name: written.slice(0, open).trimEnd(), labels };
}

function unescaped(text: string): string {
  return text.replace(/\\([n"\\])/g, (_, sign: string) => (sign === 'n' ? '\n' : sign));
}
