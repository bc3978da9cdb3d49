import { POLL_LIMITS } from '@/common/monitoring/devices/device-reading';
import { compareOids } from './oid-order';
import { asSnmpError, SnmpError } from './snmp-error';
import type { Binding, SnmpReader } from './snmp-session';
import type { SnmpValue } from './snmp-value';

export interface Column {
  /** By row index. After an error, the rows before it. */
  readonly values: ReadonlyMap<string, SnmpValue>;
  readonly error?: SnmpError | undefined;
}

export interface SingleValue extends Partial<Binding> {
  readonly error?: SnmpError;
}

interface Cursor extends Column {
  readonly root: string;
  readonly values: Map<string, SnmpValue>;
  /** Undefined at the end of the column. */
  after: string | undefined;
  error?: SnmpError;
  /** The most values that a request for this column may ask for. */
  valuesMax: number;
}

/** Keeps a usual response within one Ethernet frame. */
const VALUES_PER_REQUEST = 48;
/** The size that `snmpbulkwalk` uses, and so the one that vendors test. */
const SAFE_VALUES = 10;
/** If a request takes less than this beyond the round trip, one of twice the size is safe. */
const GROW_BELOW_MS = 1_000;
/** Above the row limit, because a profile can skip rows. */
const WALK_ROWS_MAX = 10 * POLL_LIMITS.rows;

/**
 * Reads columns side by side. After a failure, it falls back to fewer columns, then to the requests
 * of `snmpbulkwalk`, then to those of `snmpwalk`. An error remains only on the column that causes it.
 */
export class ColumnWalker {
  readonly #reader: SnmpReader;
  #valuesMax = VALUES_PER_REQUEST;
  /** Starts small for each walk, because some tables take long for every value. */
  #values = SAFE_VALUES;
  /** Each timeout takes seconds, so after one, the rest of the poll asks for one OID at a time. */
  #hasTimedOut = false;
  /** Even the smallest request was ignored, so further ones get less time. */
  #isUnresponsive = false;
  #bulk: 'untried' | 'works' | 'unsupported';

  constructor(reader: SnmpReader) {
    this.#reader = reader;
    this.#bulk = reader.hasBulk ? 'untried' : 'unsupported';
  }

  /** @returns the columns by OID */
  async walk(oids: readonly string[]): Promise<ReadonlyMap<string, Column>> {
    const cursors = oids
      .toSorted(compareOids)
      .map((root): Cursor => ({ root, values: new Map(), after: root, valuesMax: Infinity }));
    this.#values = SAFE_VALUES;
    await this.#walk(cursors);
    return new Map(cursors.map((cursor) => [cursor.root, cursor]));
  }

  /** @returns the objects in the order of `oids` */
  async get(oids: readonly string[]): Promise<readonly SingleValue[]> {
    if (oids.length === 0) return [];
    if (oids.length <= Math.min(SAFE_VALUES, this.#widthMax())) {
      const isBrief = oids.length > 1 || this.#isUnresponsive;
      const found = await this.#reader.get({ oids, isBrief }).catch(asSnmpError);
      if (!(found instanceof SnmpError)) return found;
      this.#adapt(found, oids.length, oids.length === 1);
      if (oids.length === 1) return [found.kind === 'no-such-name' ? {} : { error: found }];
    }
    const [first, second] = halves(oids);
    return [...(await this.get(first)), ...(await this.get(second))];
  }

  async #walk(cursors: readonly Cursor[]): Promise<void> {
    for (let open = cursors; open.length > 0; open = open.filter(isOpen)) {
      const canContinue = open.length <= this.#widthMax() && (await this.#step(open));
      if (!canContinue) for (const half of halves(open)) await this.#walk(half);
    }
  }

  /** @returns false if the columns must be read separately */
  async #step(open: readonly Cursor[]): Promise<boolean> {
    const alone = open.length === 1 ? open[0] : undefined;
    const valuesMax = Math.min(this.#values, this.#valuesMax, alone?.valuesMax ?? Infinity);
    const count = this.#bulk === 'unsupported' ? 1 : Math.floor(valuesMax / open.length) || 1;
    try {
      await this.#readRows(open, count);
      if (this.#reader.delayMs < GROW_BELOW_MS)
        this.#values = Math.max(this.#values, 2 * count * open.length);
      if (count > 1) this.#bulk = 'works';
      else if (alone && this.#hasTimedOut && this.#bulk === 'untried') this.#bulk = 'unsupported';
      return true;
    } catch (thrown) {
      const error = asSnmpError(thrown);
      this.#adapt(error, count * open.length, count * open.length === 1);
      if (alone !== undefined) retreat(alone, count, error);
      return alone !== undefined;
    }
  }

  async #readRows(open: readonly Cursor[], count: number): Promise<void> {
    const oids = open.map(({ after = '' }) => after);
    const isLastResort = count === 1 && this.#bulk !== 'unsupported';
    const isBrief = open.length > 1 || count > SAFE_VALUES || isLastResort || this.#isUnresponsive;
    const responses = await this.#reader.getNext({ oids, isBrief }, count);
    const isMixedUp = open.length > 1 && !oids.every((oid, at) => isAscending(oid, responses[at]));
    if (responses.length === 0 || isMixedUp) throw stuck(oids[0] ?? '');
    for (const [at, cursor] of open.entries()) advance(cursor, responses[at] ?? []);
  }

  #adapt({ kind }: SnmpError, values: number, isSmallest: boolean): void {
    if (kind === 'timeout') {
      this.#hasTimedOut = true;
      this.#isUnresponsive ||= isSmallest;
    }
    if (kind === 'timeout' || (kind === 'too-big' && values > SAFE_VALUES))
      this.#valuesMax = SAFE_VALUES;
  }

  #widthMax(): number {
    return this.#hasTimedOut ? 1 : this.#valuesMax;
  }
}

function isOpen({ after }: Cursor): boolean {
  return after !== undefined;
}

function halves<Item>(items: readonly Item[]): [readonly Item[], readonly Item[]] {
  const middle = Math.ceil(items.length / 2);
  return [items.slice(0, middle), items.slice(middle)];
}

/** Tries a smaller request, or ends the column. SNMPv1 ends its objects with `noSuchName`. */
function retreat(cursor: Cursor, count: number, error: SnmpError): void {
  if (count > 1) {
    cursor.valuesMax = count > SAFE_VALUES ? SAFE_VALUES : 1;
    return;
  }
  cursor.after = undefined;
  if (error.kind !== 'no-such-name') cursor.error = error;
}

function isAscending(start: string, bindings: readonly Binding[] = []): boolean {
  return bindings.every(({ oid, exception }, at) => {
    const order = compareOids(oid, bindings[at - 1]?.oid ?? start);
    return order > 0 || (order === 0 && exception !== undefined);
  });
}

/** Rows may arrive out of order, but never twice. */
function advance(cursor: Cursor, bindings: readonly Binding[]): void {
  const { root, values } = cursor;
  const prefix = `${root}.`;
  for (const { oid, value, exception } of bindings) {
    const isEnd = exception === 'end' || (exception !== undefined && oid === cursor.after);
    if (isEnd || (oid !== root && !oid.startsWith(prefix))) {
      cursor.after = undefined;
      return;
    }
    const index = oid.slice(prefix.length);
    if (oid === root || values.has(index)) throw stuck(oid);
    if (values.size >= WALK_ROWS_MAX)
      throw new SnmpError(`The table ${root} has more than ${WALK_ROWS_MAX} rows.`);
    values.set(index, value);
    cursor.after = oid;
  }
}

function stuck(oid: string): SnmpError {
  return new SnmpError(`The walk does not advance at ${oid}: the device's SNMP agent is faulty.`);
}
