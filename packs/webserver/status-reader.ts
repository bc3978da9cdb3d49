/** Without a status, the line is not a client's request. */
export interface LogEntry {
  readonly status?: number;
  readonly route?: string | undefined;
  readonly backendError?: string | undefined;
}

export type StatusReader = (line: string) => number | undefined;

/** Spaces within a value, which matter where a format does not quote it. */
const SPACES: Readonly<Record<string, number>> = { time_local: 1, request: 2 };

/**
 * Reads the status from lines of a log format by following its separators.
 * @returns `undefined` if the format has no status
 */
export function statusReader(format: string): StatusReader | undefined {
  const [prefix = '', ...parts] = format.split(/\$(\w+|\{\w+\})/);
  const separators: string[] = [];
  for (let at = 0; at < parts.length; at += 2) {
    const name = parts[at]?.replace(/[{}]/g, '') ?? '';
    const separator = parts[at + 1] ?? '';
    if (name === 'status') return (line) => statusIn(line, prefix, separators);
    if (separator === ' ') separators.push(...' '.repeat(SPACES[name] ?? 0));
    separators.push(separator);
  }
  return undefined;
}

function statusIn(line: string, prefix: string, separators: readonly string[]): number | undefined {
  if (!line.startsWith(prefix)) return undefined;
  let from = prefix.length;
  for (const separator of separators) {
    let at = line.indexOf(separator, from);
    while (at > from && isWithinValue(line, at)) at = line.indexOf(separator, at + 1);
    if (at === -1) return undefined;
    from = at + separator.length;
  }
  return /^\d{3}(?!\d)/.test(line.slice(from, from + 4))
    ? Number(line.slice(from, from + 3))
    : undefined;
}

/** An escaped quote, or the space in a list such as X-Forwarded-For. */
function isWithinValue(line: string, at: number): boolean {
  if (line[at] === ' ') return line[at - 1] === ',';
  let backslashes = 0;
  while (line[at - 1 - backslashes] === '\\') backslashes += 1;
  return backslashes % 2 === 1;
}
