import type { SeriesDescription } from '@/common/base/metric';
import { coerceNumber } from '@/common/base/typed-values';
import { measureOf, parsePerfdata } from '@/common/monitoring/perfdata';

/** A number that a program printed. */
export interface PrintedValue extends Pick<SeriesDescription, 'unit' | 'kind'> {
  readonly name: string;
  readonly value: number;
}

export const VALUES_MAX = 200;
const DEPTH_MAX = 8;

/**
 * Reads JSON with keys joined by dots, or `key=value` performance data from the whole text or after
 * a `|`.
 * @param onSkipped receives the reason for each value that cannot be read
 * @throws {SyntaxError} for malformed JSON
 */
export function readProgramOutput(
  text: string,
  limit = VALUES_MAX,
  onSkipped?: (problem: string) => void,
): PrintedValue[] {
  const trimmed = text.trim();
  if (isJson(trimmed)) return [...numbersIn(JSON.parse(trimmed), [], onSkipped)].slice(0, limit);
  const [first = '', ...rest] = trimmed.split('\n');
  const isPlugin = trimmed.includes('|');
  const data = isPlugin ? `${behindBar(first)} ${behindBar(rest.join('\n'))}` : trimmed;
  const onAmbiguous = (item: string) => onSkipped?.(`ambiguous comma in ${item}`);
  return parsePerfdata(data, limit, onAmbiguous).map(({ label, value, unit: unitText }) => {
    const { unit, kind, factor } = measureOf(unitText);
    return { name: label, value: value * factor, unit, kind };
  });
}

/** A plugin's line can begin with `[OK]`. JSON has no `=` outside its strings. */
function isJson(text: string): boolean {
  return /^[{[]/.test(text) && !text.replace(/"(?:[^"\\\n]|\\.)*"/g, '').includes('=');
}

function behindBar(text: string): string {
  const at = text.indexOf('|');
  return at === -1 ? '' : text.slice(at + 1);
}

function* numbersIn(
  value: unknown,
  keys: readonly string[],
  onSkipped?: (problem: string) => void,
): Generator<PrintedValue> {
  if (typeof value === 'object' && value !== null) {
    const entries = Object.entries(value);
    if (keys.length === DEPTH_MAX && entries.length > 0) {
      onSkipped?.(`${keys.join('.').slice(0, 60)} is nested more than ${DEPTH_MAX} levels deep`);
      return;
    }
    for (const [key, inner] of entries) yield* numbersIn(inner, [...keys, key], onSkipped);
  } else if (typeof value === 'boolean' || Number.isFinite(coerceNumber(value))) {
    yield { name: keys.join('.'), value: Number(value), unit: 'count', kind: 'gauge' };
  }
}
