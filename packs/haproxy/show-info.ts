/** `show info` fields by name; see section 9.3 of the HAProxy management guide. */
export interface ShowInfo {
  text(name: string): string | undefined;
  number(name: string): number | undefined;
}

/** @returns `undefined` if the text is not `show info` output */
export function parseShowInfo(text: string): ShowInfo | undefined {
  const fields = new Map<string, string>();
  for (const line of text.split('\n')) {
    const colon = line.indexOf(': ');
    if (colon > 0) fields.set(line.slice(0, colon), line.slice(colon + 2).trim());
  }
  if (!fields.has('Version') || !fields.has('Uptime_sec')) return undefined;
  return {
    text: (name) => fields.get(name),
    number: (name) => numberIn(fields.get(name)),
  };
}

/** An empty field is not zero: HAProxy omits fields that do not apply to the proxy type. */
export function numberIn(field: string | undefined): number | undefined {
  return field !== undefined && /^\d+$/.test(field) ? Number(field) : undefined;
}
