import type { Column, ColumnWalker, SingleValue } from './column-walker';
import type { SnmpError } from './snmp-error';
import type { SnmpValue } from './snmp-value';

/** A table column, or a single value that every row shares. */
export interface DeviceObject extends Column {
  readonly single?: SnmpValue;
}

const EMPTY: DeviceObject = { values: new Map() };

/** The objects that one poll has read, each at most once. */
export class DeviceObjects {
  readonly #walker: ColumnWalker;
  readonly #known = new Map<string, DeviceObject>();

  constructor(walker: ColumnWalker) {
    this.#walker = walker;
  }

  /** Empty until it is loaded. */
  at(oid: string): DeviceObject {
    return this.#known.get(oid) ?? EMPTY;
  }

  async loadColumns(oids: readonly string[]): Promise<void> {
    for (const [oid, column] of await this.#walker.walk(this.#unread(oids)))
      this.#known.set(oid, column);
  }

  /** An OID without objects below it is read as a single value. */
  async load(oids: readonly string[]): Promise<void> {
    const unread = this.#unread(oids);
    const [scalars, others] = [unread.filter(isScalar), unread.filter((oid) => !isScalar(oid))];
    await this.loadColumns(others);
    const empty = others.filter((oid) => this.at(oid).values.size === 0);
    const wanted = [...scalars, ...empty.filter((oid) => this.at(oid).error?.kind !== 'timeout')];
    const found = await this.#walker.get(wanted);
    // An OID that ends in 0 can also select the rows whose index starts with 0.
    const prefixes = scalars.filter((_, at) => found[at]?.exception === 'no-instance');
    for (const [oid, { values }] of await this.#walker.walk(prefixes))
      this.#known.set(oid, { values });
    for (const [at, oid] of wanted.entries()) this.#setSingle(oid, found[at] ?? {});
  }

  /**
   * The walk of a column that a device lacks reaches its next object, and fails if that one is
   * faulty. This clears such errors.
   */
  async clearErrorsOfAbsent(oids: readonly string[]): Promise<void> {
    const suspects = oids.filter((oid) => {
      const { error, values } = this.at(oid);
      return error !== undefined && values.size === 0 && !isScalar(oid);
    });
    const found = await this.#walker.get(suspects.map((oid) => `${oid}.1`));
    for (const [at, oid] of suspects.entries())
      if (found[at]?.exception === 'no-object') this.#known.set(oid, EMPTY);
  }

  /** The first error among columns, unless it came after the last row of the column's table. */
  errorOf(oids: readonly string[]): SnmpError | undefined {
    return this.at(oids.find((oid) => this.at(oid).error && !this.#hasAllRows(oid)) ?? '').error;
  }

  #hasAllRows(oid: string): boolean {
    const { values } = this.at(oid);
    const complete = [...this.#known].filter(
      ([other, column]) => entryOf(other) === entryOf(oid) && !column.error && column.values.size,
    );
    const indexes = complete.flatMap(([, column]) => [...column.values.keys()]);
    return indexes.length > 0 && indexes.every((index) => values.has(index));
  }

  #setSingle(oid: string, { value = null, error }: SingleValue): void {
    const column = this.at(oid);
    if (value !== null) this.#known.set(oid, { ...EMPTY, single: value });
    else this.#known.set(oid, isScalar(oid) ? { ...column, error } : column);
  }

  #unread(oids: readonly string[]): string[] {
    return [...new Set(oids)].filter((oid) => !this.#known.has(oid));
  }
}

function isScalar(oid: string): boolean {
  return oid.endsWith('.0');
}

function entryOf(oid: string): string {
  return oid.slice(0, oid.lastIndexOf('.'));
}
