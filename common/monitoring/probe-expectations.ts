/** Rewrites `2xx, 301 302` as `200-299,301,302`, which agents of every version accept. */
export function normalizeStatuses(text: string): string {
  return text
    .split(/[\s,]+/)
    .filter(Boolean)
    .join(',')
    .replace(/,?[-–],?/g, '-')
    .replace(/\b([1-5])xx\b/gi, (_, digit: string) => `${digit}00-${digit}99`);
}

/**
 * @param text such as `200`, `2xx`, `200-299` or `200,204,301`
 * @returns `undefined` when it is none of these
 */
export function parseStatuses(text: string): ((status: number) => boolean) | undefined {
  const ranges = normalizeStatuses(text)
    .split(',')
    .map((part) => {
      const [, from, to = from] = /^([1-5]\d\d)(?:-([1-5]\d\d))?$/.exec(part) ?? [];
      return { from: Number(from), to: Number(to) };
    });
  if (ranges.some(({ from, to }) => !(from <= to))) return undefined;
  return (status) => ranges.some(({ from, to }) => status >= from && status <= to);
}

/** Splits DNS records at commas and line breaks outside quotes and parentheses. */
export function splitRecords(text: string): string[] {
  return (text.match(/(?:"(?:\\.|[^"\\])*"|\(\s*"[^()]*\)|[^,\n])+/g) ?? [])
    .map((one) => one.trim())
    .filter(Boolean);
}
