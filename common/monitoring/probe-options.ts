export type ProbeOption = readonly [name: string, value: string];

const LISTS: ReadonlyMap<string, string> = new Map([
  ['header', 'headers'],
  ['headers', 'headers'],
  ['json', 'json'],
]);

/**
 * Converts the `name=value` options of a target line to the keys of a probe definition.
 * @throws {Error} for a repeated option
 */
export function fieldsOfOptions(
  type: string,
  options: readonly ProbeOption[],
): Record<string, unknown> {
  const fields = new Map<string, unknown>();
  for (const [name, value] of options) {
    const list = LISTS.get(name);
    if (list !== undefined) {
      fields.set(list, [fields.get(list) ?? [], value.split(/\r?\n/)].flat());
      continue;
    }
    for (const [key, converted] of Object.entries(fieldsOfOption(type, name, value))) {
      if (fields.has(key)) throw new Error(`duplicate option ${name}=`);
      fields.set(key, converted);
    }
  }
  return { ...Object.fromEntries(fields), type };
}

function fieldsOfOption(type: string, name: string, value: string): Record<string, unknown> {
  if (name === 'type' && type === 'dns') return { record: value };
  if (name === 'trust') {
    if (value !== 'any') throw new Error(`trust=${value}: expected any`);
    return { verify: false };
  }
  if (name !== 'follow' || !/^\d+$/.test(value)) return { [name]: value };
  return Number(value) === 0 ? { follow: false } : { follow: true, max_redirects: Number(value) };
}
