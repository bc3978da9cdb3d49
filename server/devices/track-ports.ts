import { DAY_MS } from '@/common/base/duration';
import type { PortRates } from '@/common/monitoring/devices/device';
import type { PortReading } from '@/common/monitoring/devices/device-reading';
import type { PollTime, TrackedPort } from './device-memory';

export interface PortPoll extends PollTime {
  readonly isFirst: boolean;
  readonly hasRestarted: boolean;
  /** Since the counters were read; null if they cannot be compared. */
  readonly seconds: number | null;
  /** Too early for rates, because devices update their counters only every few seconds. */
  readonly isEarly: boolean;
  /** The operators' choices by port name. */
  readonly watches: ReadonlyMap<string, boolean>;
}

/** Longer than a long weekend, during which a desk port may stay up. */
const STEADY_MS = 7 * DAY_MS;
const BOOT_SECONDS = 300;
/** The IANA types of Ethernet, Fibre Channel and link aggregation. */
const LINK_TYPES: ReadonlySet<number> = new Set([6, 56, 62, 69, 117, 161]);
/** Ports of containers and virtual machines, which report themselves as Ethernet. */
const GUEST_PORT =
  /^(?:veth[\da-f]{7}|veth\d+i|docker|br-[\da-f]{12}|tap\d|vnet\d|fw(?:br|ln|pr)\d)/;

const NO_RATES: PortRates = { inBytes: null, outBytes: null, inErrors: null, outErrors: null };

/** Matches ports by name. A watched port that disappears stays listed as missing. */
export function trackPorts(
  before: readonly TrackedPort[],
  readings: readonly PortReading[],
  poll: PortPoll,
): TrackedPort[] {
  const known = new Map(before.map((port) => [port.name, port]));
  const present = readings.map((reading) => trackPort(known.get(reading.name), reading, poll));
  const names = new Set(readings.map(({ name }) => name));
  const missing = before
    .filter(({ name, isSteady }) => !names.has(name) && (poll.watches.get(name) ?? isSteady))
    .map(
      (port): TrackedPort => ({
        ...port,
        ...NO_RATES,
        status: 'missing',
        isWatched: true,
        counters: [null, null, null, null],
        upSinceMs: null,
      }),
    );
  return [...present, ...missing];
}

function trackPort(
  before: TrackedPort | undefined,
  reading: PortReading,
  poll: PortPoll,
): TrackedPort {
  const { type: _type, ...port } = reading;
  const upSinceMs = reading.status === 'up' ? upSince(before, reading, poll) : null;
  const isSteady = before?.isSteady === true || becomesSteady(reading, upSinceMs, poll);
  const isWatched = poll.watches.get(port.name) ?? isSteady;
  const speedMbps = port.status === 'up' ? port.speedMbps : null;
  const expectedMbps = isWatched ? Math.max(before?.expectedMbps ?? 0, speedMbps ?? 0) : 0;
  return {
    ...port,
    ...countersOf(before, reading, poll),
    speedMbps,
    upSinceMs,
    isSteady,
    isWatched,
    expectedMbps: expectedMbps || null,
  };
}

function upSince(
  before: TrackedPort | undefined,
  { changedSeconds }: PortReading,
  { atMs, uptimeSeconds, isFirst, hasRestarted }: PortPoll,
): number {
  if (isFirst)
    return atMs - 1_000 * Math.max(0, (uptimeSeconds ?? 0) - (changedSeconds ?? Infinity));
  const isUnchanged = hasRestarted || before?.changedSeconds === changedSeconds;
  return isUnchanged ? (before?.upSinceMs ?? atMs) : atMs;
}

function becomesSteady(
  { name, type, changedSeconds }: PortReading,
  upSinceMs: number | null,
  { atMs, isFirst }: PortPoll,
): boolean {
  if (upSinceMs === null || !LINK_TYPES.has(type) || GUEST_PORT.test(name)) return false;
  return atMs - upSinceMs >= STEADY_MS || (isFirst && (changedSeconds ?? 0) <= BOOT_SECONDS);
}

function countersOf(
  before: TrackedPort | undefined,
  { index, bits, counters }: PortReading,
  { seconds, isEarly }: PortPoll,
): PortRates & Pick<TrackedPort, 'counters'> {
  if (before?.index !== index || before.bits !== bits || seconds === null)
    return { ...NO_RATES, counters: isEarly ? [null, null, null, null] : counters };
  const { inBytes, outBytes, inErrors, outErrors } = before;
  if (isEarly) return { inBytes, outBytes, inErrors, outErrors, counters: before.counters };
  const rate = (at: 0 | 1 | 2 | 3, last: number | null) =>
    rateOf(before.counters[at], counters[at], seconds, last);
  return {
    inBytes: rate(0, inBytes),
    outBytes: rate(1, outBytes),
    inErrors: rate(2, inErrors),
    outErrors: rate(3, outErrors),
    counters,
  };
}

/** A cleared counter looks like a wrapped one, so a wrap counts only if it fits the last rate. */
function rateOf(
  before: number | null,
  now: number | null,
  seconds: number,
  lastRate: number | null,
): number | null {
  if (before === null || now === null) return null;
  if (now >= before) return (now - before) / seconds;
  const wrapped = (now + 2 ** 32 - before) / seconds;
  return before < 2 ** 32 && wrapped <= 2 * (lastRate ?? 0) ? wrapped : null;
}
