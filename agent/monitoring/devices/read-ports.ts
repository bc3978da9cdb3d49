import { POLL_LIMITS, type PortReading } from '@/common/monitoring/devices/device-reading';
import { deviceText, withUniqueNames } from './device-text';
import { SnmpError } from './snmp-error';
import type { SnmpReader, SnmpValue } from './snmp-session';
import { type Table, walkTable } from './walk-table';

const IF_ENTRY = '1.3.6.1.2.1.2.2.1';
const IF_X_ENTRY = '1.3.6.1.2.1.31.1.1.1';

/** From IF-MIB (RFC 2863). */
const COLUMNS = {
  oper: `${IF_ENTRY}.8`,
  admin: `${IF_ENTRY}.7`,
  type: `${IF_ENTRY}.3`,
  lastChange: `${IF_ENTRY}.9`,
  inErrors: `${IF_ENTRY}.14`,
  outErrors: `${IF_ENTRY}.20`,
  name: `${IF_X_ENTRY}.1`,
  inBytes: `${IF_X_ENTRY}.6`,
  outBytes: `${IF_X_ENTRY}.10`,
  speedMbps: `${IF_X_ENTRY}.15`,
  alias: `${IF_X_ENTRY}.18`,
} as const;

/** Read only if a port lacks their successors in the extended table. */
const BASIC_COLUMNS = {
  description: `${IF_ENTRY}.2`,
  speed: `${IF_ENTRY}.5`,
  inBytes: `${IF_ENTRY}.10`,
  outBytes: `${IF_ENTRY}.16`,
} as const;

type Extended = Table<keyof typeof COLUMNS>;
type Basic = Table<keyof typeof BASIC_COLUMNS> | undefined;

const ADMIN_DOWN = 2;
/** By `ifOperStatus`. 3 is testing, 6 not present, and 7 lower layer down. */
const STATUSES: Readonly<Record<number, PortReading['status']>> = {
  1: 'up',
  2: 'down',
  3: 'down',
  5: 'dormant',
  6: 'down',
  7: 'down',
};

/** @throws {SnmpError} */
export async function readPorts(reader: SnmpReader): Promise<PortReading[]> {
  const table = await walkTable(reader, COLUMNS);
  const indexes = [...table.oper.keys()];
  if (indexes.length > POLL_LIMITS.rows)
    throw new SnmpError(
      `The device has ${indexes.length} interfaces; the limit is ${POLL_LIMITS.rows}. Restrict its SNMP view.`,
    );
  const isComplete = indexes.every(
    (index) => table.name.get(index) && table.inBytes.has(index) && table.speedMbps.has(index),
  );
  const basic = isComplete ? undefined : await walkTable(reader, BASIC_COLUMNS);
  return withUniqueNames(indexes.map((index) => portOf(index, table, basic)));
}

function portOf(index: string, table: Extended, basic: Basic): PortReading {
  const amount = (column: ReadonlyMap<string, SnmpValue> | undefined, divisor = 1) => {
    const value = column?.get(index);
    return typeof value === 'number' && value >= 0 ? value / divisor : null;
  };
  const has64Bits = amount(table.inBytes) !== null;
  const bytes = has64Bits ? table : basic;
  const status = STATUSES[amount(table.oper) ?? 0] ?? 'unknown';
  return {
    name: deviceText(table.name.get(index) || basic?.description.get(index)),
    index: deviceText(index),
    alias: deviceText(table.alias.get(index)),
    type: amount(table.type) ?? 1,
    status: amount(table.admin) === ADMIN_DOWN ? 'disabled' : status,
    speedMbps: amount(table.speedMbps) || amount(basic?.speed, 1e6) || null,
    changedSeconds: amount(table.lastChange, 100),
    bits: has64Bits ? 64 : 32,
    counters: [
      amount(bytes?.inBytes),
      amount(bytes?.outBytes),
      amount(table.inErrors),
      amount(table.outErrors),
    ],
  };
}
