/** Raw settings. All values are strings. */
export interface SettingTree {
  [key: string]: SettingTree | string;
}

/**
 * Skips an undefined value.
 * @param path such as `outbox.maxAge`
 */
export function put(tree: SettingTree, path: string, value: string | undefined): void {
  if (value === undefined) return;
  const keys = path.split('.');
  const last = keys.pop() ?? '';
  let place = tree;
  for (const key of keys) {
    const known = Object.hasOwn(place, key) ? place[key] : undefined;
    const inner: SettingTree = typeof known === 'object' ? known : {};
    place[key] = inner;
    place = inner;
  }
  place[last] = value;
}

/** @returns `undefined` if absent */
export function valueAt(tree: unknown, keys: readonly string[]): unknown {
  let value = tree;
  for (const key of keys) {
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, key)) return undefined;
    value = (value as Readonly<Record<string, unknown>>)[key];
  }
  return value;
}
