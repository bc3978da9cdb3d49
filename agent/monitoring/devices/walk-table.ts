import { POLL_LIMITS } from '@/common/monitoring/devices/device-reading';
import { SnmpError } from './snmp-error';
import type { Binding, SnmpReader, SnmpValue } from './snmp-session';

/** The values of each column by row index. */
export type Table<Column extends string> = Readonly<Record<Column, ReadonlyMap<string, SnmpValue>>>;

interface Cursor {
  readonly root: string;
  readonly values: Map<string, SnmpValue>;
  /** Undefined at the end of the column. */
  after: string | undefined;
}

/** Keeps a usual response within one Ethernet frame. */
const VALUES_PER_REQUEST = 48;
/** Above the row limit, because a profile can skip rows. */
const WALK_ROWS_MAX = 5 * POLL_LIMITS.rows;

/**
 * Reads columns side by side. It stops early if the first one is empty.
 * @param columns OIDs by name
 * @throws {SnmpError} also for a walk that does not advance or end
 */
export async function walkTable<Column extends string>(
  reader: SnmpReader,
  columns: Readonly<Record<Column, string>>,
): Promise<Table<Column>> {
  const cursors = Object.entries<string>(columns).map(([name, root]): [string, Cursor] => [
    name,
    { root, values: new Map(), after: root },
  ]);
  const all = cursors.map(([, cursor]) => cursor);
  let open = all;
  while (open.length > 0) {
    const responses = await nextRows(reader, open);
    if (responses.length === 0) throw stuck(open[0]?.after ?? '');
    for (const [at, cursor] of open.entries()) advance(cursor, responses[at] ?? []);
    open = all[0]?.values.size === 0 ? [] : open.filter(({ after }) => after !== undefined);
  }
  const entries = cursors.map(([name, { values }]) => [name, values]);
  return Object.fromEntries(entries) as Table<Column>;
}

/** A device should shorten a long response, but some reject the request instead. */
async function nextRows(reader: SnmpReader, open: readonly Cursor[]) {
  const oids = open.map(({ after = '' }) => after);
  try {
    return await reader.getBulk(oids, Math.max(1, Math.floor(VALUES_PER_REQUEST / oids.length)));
  } catch (error) {
    if (!(error instanceof SnmpError && error.message.includes('TooBig'))) throw error;
    return reader.getBulk(oids, 1);
  }
}

/** Rows may arrive out of order, but never twice. */
function advance(cursor: Cursor, bindings: readonly Binding[]): void {
  const { root, values } = cursor;
  const prefix = `${root}.`;
  for (const { oid, value, isEnd } of bindings) {
    if (!isEnd && oid === root) throw stuck(oid);
    if (isEnd || !oid.startsWith(prefix)) {
      cursor.after = undefined;
      return;
    }
    const index = oid.slice(prefix.length);
    if (values.has(index)) throw stuck(oid);
    if (values.size >= WALK_ROWS_MAX)
      throw new SnmpError(`The table ${root} has more than ${WALK_ROWS_MAX} rows.`);
    values.set(index, value);
    cursor.after = oid;
  }
}

function stuck(oid: string): SnmpError {
  return new SnmpError(`The walk does not advance at ${oid}: the device's SNMP agent is faulty.`);
}
