export interface ConfigChange {
  readonly kind: 'channel' | 'route' | 'route order' | 'silence' | 'status page';
  readonly name: string;
  readonly action: 'create' | 'update' | 'delete';
  /** The changed keys, such as `group_wait: "10s" → "30s"`. They never contain a secret. */
  readonly details: readonly string[];
}

type Subject = Pick<ConfigChange, 'kind' | 'name'>;

/** Decides what to change, and collects the result to report. */
export class ChangeList {
  readonly changes: ConfigChange[] = [];
  readonly warnings: string[] = [];
  readonly #prune: boolean;

  constructor(prune: boolean) {
    this.#prune = prune;
  }

  /**
   * Compares two entries in their exported form.
   * @param hidden further differences that this form does not show
   */
  needsSave(
    subject: Subject,
    before: object | undefined,
    after: object,
    hidden: readonly string[] = [],
  ): boolean {
    const details = [...differences(before, after), ...hidden];
    if (details.length === 0) return false;
    this.changes.push({ ...subject, action: before === undefined ? 'create' : 'update', details });
    return true;
  }

  /** For an entry that the server has, but the files do not. */
  needsDelete({ kind, name }: Subject): boolean {
    const details =
      kind === 'channel' ? ['Its secrets and queued notifications cannot be restored.'] : [];
    if (this.#prune) this.changes.push({ kind, name, action: 'delete', details });
    else this.warnings.push(`The ${kind} “${name}” is not in the files. Use --prune to delete it.`);
    return this.#prune;
  }

  warn(position: string, warnings: readonly string[]): void {
    this.warnings.push(...warnings.map((warning) => `${position}: ${warning}`));
  }
}

export function differences(before: object | undefined, after: object): string[] {
  const [old, fresh] = [new Map(leavesOf(before, '')), new Map(leavesOf(after, ''))];
  return [...new Set([...fresh.keys(), ...old.keys()])]
    .filter((key) => old.get(key) !== fresh.get(key))
    .map((key) => {
      const from = before === undefined ? '' : `${old.get(key) ?? '(unset)'} → `;
      return `${key}: ${from}${fresh.get(key) ?? '(unset)'}`;
    });
}

function leavesOf(value: unknown, path: string): [path: string, text: string][] {
  if (value === undefined || value === null) return [];
  if (typeof value !== 'object' || (Array.isArray(value) && typeof value[0] === 'string'))
    return [[path, JSON.stringify(value)]];
  if (Array.isArray(value))
    return value.flatMap((item, index) => leavesOf(item, `${path}[${index}]`));
  if ('stored' in value) return [[path, '(secret)']];
  return Object.entries(value).flatMap(([key, item]) =>
    leavesOf(item, path === '' ? key : `${path}.${key}`),
  );
}
