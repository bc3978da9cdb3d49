import { numberText } from '../promql/matrix-text';

/** Formats a value as Go's `%v` does. */
export function formatValue(value: unknown): string {
  if (typeof value === 'number') return formatGeneral(value);
  if (Array.isArray(value)) return `[${value.map(formatValue).join(' ')}]`;
  if (value instanceof Date) {
    return value
      .toISOString()
      .replace('T', ' ')
      .replace(/\.?0*Z$/, ' +0000 UTC');
  }
  if (typeof value !== 'object' || value === null) return String(value ?? '');
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `map[${entries.map(([key, item]) => `${key}:${formatValue(item)}`).join(' ')}]`;
}

/** Go's `%g`. Without `digits`, the shortest text that identifies the value. */
export function formatGeneral(value: number, digits?: number): string {
  if (!Number.isFinite(value)) return numberText(value);
  const rounded = digits === undefined ? value : Number(value.toPrecision(digits || 1));
  const exponent = Number(rounded.toExponential().split('e')[1]);
  const isFixed = exponent >= -4 && exponent < (digits ?? 6);
  return isFixed ? String(rounded) : padExponent(rounded.toExponential());
}

function padExponent(text: string): string {
  return text.replace(/e([-+])(\d)$/, 'e$10$2');
}

/** Go's `fmt.Sprintf` for the verbs `v s q d f e g t`. @throws {Error} for other verbs */
export function sprintf(format: string, values: readonly unknown[]): string {
  let next = 0;
  const directive = /%([-+0 #]*)(\d{0,3})(?:\.(\d{0,2}))?(.)/gs;
  return format.replaceAll(directive, (...[, flags, width, precision, verb]) => {
    if (verb === '%') return '%';
    if (next >= values.length) return `%!${verb}(MISSING)`;
    const digits = precision === undefined ? undefined : Number(precision);
    return pad(formatVerb(verb, values[next++], digits), flags, Number(width));
  });
}

function pad(plain: string, flags: string, width: number): string {
  const text = flags.includes('+') && /^\d/.test(plain) ? `+${plain}` : plain;
  if (flags.includes('-')) return text.padEnd(width);
  if (!flags.includes('0')) return text.padStart(width);
  const sign = /^[-+]/.exec(text)?.[0] ?? '';
  return sign + text.slice(sign.length).padStart(width - sign.length, '0');
}

function formatVerb(verb: string, value: unknown, precision: number | undefined): string {
  if (verb === 'q') return JSON.stringify(formatValue(value));
  if (!'vstdfeg'.includes(verb)) throw new Error(`unsupported printf verb %${verb}`);
  if (typeof value !== 'number') return formatValue(value).slice(0, precision);
  if (!Number.isFinite(value)) return numberText(value);
  if (verb === 'd') return value.toFixed(0);
  if (verb === 'f') return value.toFixed(precision ?? 6);
  if (verb === 'e') return padExponent(value.toExponential(precision ?? 6));
  return formatGeneral(value, precision);
}
