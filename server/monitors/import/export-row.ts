import { parseJson } from '@/common/base/json';

/**
 * A table row or JSON object of another tool. Names ignore case and underscores, because Kuma's
 * backup has `retryInterval` where its database has `retry_interval`. Any column may be missing.
 */
export class ExportRow {
  readonly #values: ReadonlyMap<string, unknown>;

  constructor(values: unknown) {
    const entries = typeof values === 'object' && values !== null ? Object.entries(values) : [];
    this.#values = new Map(entries.map(([name, value]) => [plain(name), value]));
  }

  has(name: string): boolean {
    return (this.#values.get(plain(name)) ?? '') !== '';
  }

  /** Whether the column exists, even if it is null. */
  declares(name: string): boolean {
    return this.#values.has(plain(name));
  }

  /** A copy in which these values fill the columns that do not exist. */
  withDefaults(defaults: Readonly<Record<string, unknown>>): ExportRow {
    const missing = Object.entries(defaults).filter(([name]) => !this.declares(name));
    return new ExportRow(Object.fromEntries([...this.#values, ...missing]));
  }

  text(name: string): string {
    const value = this.#values.get(plain(name)) ?? '';
    return typeof value === 'object'
      ? JSON.stringify(value)
      : String(value).replace(/\p{Surrogate}/gu, '\ufffd');
  }

  /** @throws {Error} for a value that is not a number */
  number(name: string, fallback = 0): number {
    const value = this.has(name) ? Number(this.text(name)) : fallback;
    if (Number.isFinite(value)) return value;
    throw new Error(`${name} is not a number`);
  }

  isOn(name: string): boolean {
    return /^(?:1|true)$/.test(this.text(name));
  }

  /** A list or object, which a database stores as text. */
  json(name: string): unknown {
    const value = this.#values.get(plain(name));
    return typeof value === 'string' ? parseJson(value) : value;
  }

  rows(name: string): ExportRow[] {
    const list = this.json(name);
    return Array.isArray(list) ? list.map((one) => new ExportRow(one)) : [];
  }
}

function plain(name: string): string {
  return name.toLowerCase().replaceAll('_', '');
}
