import { BitReader, BitWriter, ChunkError } from './bit-stream';
import { verifyChecksum, withChecksum } from './chunk-codec';
import { decodeFloats, encodeFloats } from './float-column';
import { decodeIntegers, encodeIntegers } from './integer-column';
import { byHour, type HourRollUp, type RollUp, rollUp } from './roll-up';
import { normalizeSamples, type Samples } from './samples';

/** Hours stored per block. A year of one series needs 53 blocks. */
export const WEEK_HOURS = 168;

const VERSION = 1;
const COLUMNS = ['min', 'max', 'sum', 'count', 'last'] as const satisfies (keyof RollUp)[];

/** A series' hourly rollups, one column per aggregate. */
export interface RollUps extends Readonly<Record<keyof RollUp, Float64Array>> {
  /** Since the epoch, ascending. */
  readonly hours: Float64Array;
}

/** A batch of one series' rollups. */
export interface SeriesRollUps {
  readonly seriesId: number;
  readonly rollUps: RollUps;
}

const NOTHING = new Float64Array(0);

export const NO_ROLL_UPS: RollUps = {
  hours: NOTHING,
  min: NOTHING,
  max: NOTHING,
  sum: NOTHING,
  count: NOTHING,
  last: NOTHING,
};

/** Hours and weeks are counted from the epoch. */
export function weekOf(hour: number): number {
  return Math.floor(hour / WEEK_HOURS);
}

export function firstHourOf(week: number): number {
  return week * WEEK_HOURS;
}

/** The samples must be sorted and deduplicated. */
export function rollUpSamples(samples: Samples): RollUps {
  return rollUpColumns(
    Array.from(byHour(samples), ([hour, values]) => ({ hour, ...rollUp(values) })),
  );
}

/** @param some oldest first */
export function rollUpColumns(some: readonly HourRollUp[]): RollUps {
  return columnsOf((name) =>
    Float64Array.from(some, (one) => (name === 'hours' ? one.hour : one[name])),
  );
}

/** A view of the hours in [`first`, `end`), sharing their memory. */
export function rollUpsWithin(rollUps: RollUps, first: number, end: number): RollUps {
  const { hours } = rollUps;
  let from = 0;
  let to = hours.length;
  while (from < to && (hours[from] as number) < first) from += 1;
  while (to > from && (hours[to - 1] as number) >= end) to -= 1;
  return from === 0 && to === hours.length
    ? rollUps
    : columnsOf((name) => rollUps[name].subarray(from, to));
}

export function copyOfRollUps(rollUps: RollUps): RollUps {
  return columnsOf((name) => rollUps[name].slice());
}

/** Joins the parts of one series in order of time. For a repeated hour, the later part wins. */
export function joinRollUps(parts: readonly RollUps[]): RollUps {
  const all = newRollUps(parts.reduce((length, { hours }) => length + hours.length, 0));
  let start = 0;
  for (const part of parts) {
    for (const name of ['hours', ...COLUMNS] as const) all[name].set(part[name], start);
    start += part.hours.length;
  }
  return columnsOf((name) => normalizeSamples({ times: all.hours, values: all[name] }).values);
}

function columnsOf(make: (name: keyof RollUps) => Float64Array): RollUps {
  return {
    hours: make('hours'),
    min: make('min'),
    max: make('max'),
    sum: make('sum'),
    count: make('count'),
    last: make('last'),
  };
}

/** Inserts or replaces one hour. */
export function withRollUp(rollUps: RollUps, hour: number, rollUp: RollUp): RollUps {
  const { hours } = rollUps;
  let place = hours.length;
  while (place > 0 && (hours[place - 1] as number) >= hour) place -= 1;
  const rest = hours[place] === hour ? place + 1 : place;
  const put = (column: Float64Array, value: number) => {
    const changed = new Float64Array(place + 1 + column.length - rest);
    changed.set(column.subarray(0, place));
    changed[place] = value;
    changed.set(column.subarray(rest), place + 1);
    return changed;
  };
  return {
    hours: put(hours, hour),
    min: put(rollUps.min, rollUp.min),
    max: put(rollUps.max, rollUp.max),
    sum: put(rollUps.sum, rollUp.sum),
    count: put(rollUps.count, rollUp.count),
    last: put(rollUps.last, rollUp.last),
  };
}

/** @param rollUps between one hour and one week */
export function packRollUps(rollUps: RollUps): Uint8Array {
  const writer = new BitWriter();
  writer.write(VERSION, 8);
  writer.writeVarint(rollUps.hours.length);
  encodeIntegers(writer, rollUps.hours);
  for (const name of COLUMNS) encodeFloats(writer, rollUps[name]);
  return withChecksum(writer.finish());
}

/**
 * Reusable memory for one week, valid until the next call. Allocating six arrays takes as long as
 * decoding them.
 */
export function createWeekBuffer(): (length: number) => RollUps {
  const whole = newRollUps(WEEK_HOURS);
  return (length) =>
    length === WEEK_HOURS ? whole : columnsOf((name) => whole[name].subarray(0, length));
}

function newRollUps(length: number): RollUps {
  return columnsOf(() => new Float64Array(length));
}

/**
 * @param roomFor allocates columns of the given length
 * @throws {ChunkError}
 */
export function unpackRollUps(bytes: Uint8Array, roomFor = newRollUps): RollUps {
  const reader = new BitReader(verifyChecksum(bytes));
  const version = reader.read(8);
  if (version !== VERSION) throw new ChunkError(`unsupported roll-up version ${version}`);
  const length = reader.readVarint();
  if (length === 0 || length > WEEK_HOURS)
    throw new ChunkError(`invalid hour count ${length} for a week`);
  const rollUps = roomFor(length);
  decodeIntegers(reader, rollUps.hours);
  for (const name of COLUMNS) decodeFloats(reader, rollUps[name]);
  reader.end();
  return rollUps;
}
