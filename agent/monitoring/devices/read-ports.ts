import { POLL_LIMITS, type PortReading } from '@/common/monitoring/devices/device-reading';
import { LINK_TYPES } from '@/common/monitoring/devices/link-types';
import { plausibleSpeed } from '@/common/monitoring/devices/port-speed';
import type { DeviceObjects } from './device-objects';
import { deviceText, withUniqueNames } from './device-text';
import { compareOids } from './oid-order';
import type { SnmpError } from './snmp-error';
import { amountOf, type SnmpValue } from './snmp-value';

export interface PortTable {
  readonly ports: PortReading[];
  /** The number of interfaces beyond the limit. */
  readonly omitted: number;
  /** Why ports or some of their values may be absent. */
  readonly error: SnmpError | undefined;
}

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

/** Read only if a port lacks usable successors in the extended table. */
const BASIC_COLUMNS = {
  description: `${IF_ENTRY}.2`,
  speed: `${IF_ENTRY}.5`,
  inBytes: `${IF_ENTRY}.10`,
  outBytes: `${IF_ENTRY}.16`,
} as const;

/** A port's value in a column. */
type Cells = (column: string) => SnmpValue | undefined;

/** A counter of all ones stands for "not available". */
const NO_COUNTER = 2 ** 64;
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

export async function readPorts(objects: DeviceObjects): Promise<PortTable> {
  await objects.loadColumns(Object.values(COLUMNS));
  const listed = [COLUMNS.oper, COLUMNS.admin, COLUMNS.type].flatMap((column) => [
    ...objects.at(column).values.keys(),
  ]);
  const rows = [...new Set(listed)].sort(compareOids).map((index) => ({
    index,
    cells: (column: string) => objects.at(column).values.get(index),
  }));
  if (!rows.every(({ cells }) => isComplete(cells)))
    await objects.loadColumns(Object.values(BASIC_COLUMNS));
  const all = withUniqueNames(rows.map(({ index, cells }) => portOf(index, cells)));
  const kept = new Set(all.toSorted((a, b) => rankOf(a) - rankOf(b)).slice(0, POLL_LIMITS.rows));
  return {
    ports: all.filter((port) => kept.has(port)),
    omitted: all.length - kept.size,
    error: objects.errorOf([...Object.values(COLUMNS), ...Object.values(BASIC_COLUMNS)]),
  };
}

/** Physical ports come first, and of each kind those that are up. */
function rankOf({ type, status }: PortReading): number {
  return 2 * Number(!LINK_TYPES.has(type)) + Number(status !== 'up');
}

function isComplete(cells: Cells): boolean {
  const [inBytes, outBytes] = countersOf(cells, COLUMNS);
  const isIdle = inBytes === 0 && outBytes === 0;
  const hasSpeed = plausibleSpeed(amountOf(cells(COLUMNS.speedMbps))) !== null;
  const isUp = STATUSES[amountOf(cells(COLUMNS.oper)) ?? 0] === 'up';
  const hasCounters = inBytes !== null && outBytes !== null;
  return Boolean(cells(COLUMNS.name)) && hasCounters && !(isUp && (isIdle || !hasSpeed));
}

function countersOf(cells: Cells, columns: typeof COLUMNS | typeof BASIC_COLUMNS) {
  const counter = (column: string) => {
    const value = amountOf(cells(column));
    return value === null || value >= NO_COUNTER ? null : value;
  };
  return [counter(columns.inBytes), counter(columns.outBytes)] as const;
}

/** Some devices list 64-bit counters but count only in the 32-bit ones. */
function trafficOf(cells: Cells) {
  const [wide, narrow] = [countersOf(cells, COLUMNS), countersOf(cells, BASIC_COLUMNS)];
  const isUnused = wide.every((value) => !value) && narrow.some(Boolean);
  const isAbsent = wide.includes(null) && narrow.some((value) => value !== null);
  const isNarrow = isUnused || isAbsent || wide.every((value) => value === null);
  return isNarrow ? ({ bits: 32, bytes: narrow } as const) : ({ bits: 64, bytes: wide } as const);
}

function portOf(index: string, cells: Cells): PortReading {
  const amount = (column: string, divisor = 1) => {
    const value = amountOf(cells(column));
    return value === null ? null : value / divisor;
  };
  const { bits, bytes } = trafficOf(cells);
  const status = STATUSES[amount(COLUMNS.oper) ?? 0] ?? 'unknown';
  return {
    name: deviceText(cells(COLUMNS.name) || cells(BASIC_COLUMNS.description)),
    index: deviceText(index),
    alias: deviceText(cells(COLUMNS.alias)),
    type: amount(COLUMNS.type) ?? 1,
    status: amount(COLUMNS.admin) === ADMIN_DOWN ? 'disabled' : status,
    speedMbps:
      plausibleSpeed(amount(COLUMNS.speedMbps)) ?? plausibleSpeed(amount(BASIC_COLUMNS.speed, 1e6)),
    changedSeconds: amount(COLUMNS.lastChange, 100),
    bits,
    counters: [...bytes, amount(COLUMNS.inErrors), amount(COLUMNS.outErrors)],
  };
}
