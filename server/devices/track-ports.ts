import { DAY_MS } from '@/common/base/duration';
import type { PortReading } from '@/common/monitoring/devices/device-reading';
import { LINK_TYPES } from '@/common/monitoring/devices/link-types';
import { plausibleSpeed } from '@/common/monitoring/devices/port-speed';
import type { PollTime, TrackedPort } from './device-memory';
import { NO_RATES, portRates, type RateInterval } from './port-rates';

export interface PortPoll extends PollTime, RateInterval {
  readonly isFirst: boolean;
  readonly hasRestarted: boolean;
  /** Ports, or some of their values, could not be read. */
  readonly isPartial: boolean;
  /** The operators' choices by port name. */
  readonly watches: ReadonlyMap<string, boolean>;
}

/** Longer than a long weekend, during which a desk port may stay up. */
const STEADY_MS = 7 * DAY_MS;
const BOOT_SECONDS = 300;
/** Ports of containers and virtual machines, which report themselves as Ethernet. */
const GUEST_PORT =
  /^(?:veth[\da-f]{7}|veth\d+i|docker|br-[\da-f]{12}|tap\d|vnet\d|fw(?:br|ln|pr)\d)/;

/** Matches ports by name. A watched port that disappears stays listed as missing. */
export function trackPorts(
  before: readonly TrackedPort[],
  found: readonly PortReading[],
  poll: PortPoll,
): TrackedPort[] {
  const readings = poll.isPartial ? withKnownNames(found, before) : found;
  const known = new Map(before.map((port) => [port.name, port]));
  const names = new Set(readings.map(({ name }) => name));
  const renamed = before.filter(({ name, isProvisional }) => isProvisional && !names.has(name));
  const present = readings.map((reading) => {
    const port = known.get(reading.name) ?? renamed.find(({ index }) => index === reading.index);
    return trackPort(port, reading, poll);
  });
  const isUnread = poll.isPartial && readings.length === 0;
  const indexes = new Set(readings.map(({ index }) => index));
  const missing = before
    .filter(
      ({ name, index, isProvisional }) =>
        !names.has(name) && !(isProvisional && indexes.has(index)),
    )
    .filter(({ name, isSteady }) => isUnread || (poll.watches.get(name) ?? isSteady))
    .map(
      (port): TrackedPort => ({
        ...port,
        ...NO_RATES,
        status: poll.isPartial ? 'unknown' : 'missing',
        isWatched: poll.watches.get(port.name) ?? port.isSteady,
        counters: [null, null, null, null],
        upSinceMs: poll.isPartial ? port.upSinceMs : null,
      }),
    );
  return [...present, ...missing];
}

/** Without its name, a port is listed under its description, which must not make it a new port. */
function withKnownNames(
  readings: readonly PortReading[],
  before: readonly TrackedPort[],
): PortReading[] {
  const listed = new Set(readings.map(({ name }) => name));
  const known = new Set(before.map(({ name }) => name));
  const unlisted = before.filter(
    ({ name, status, isProvisional }) =>
      !listed.has(name) && status !== 'missing' && !isProvisional,
  );
  const names = new Map(unlisted.map(({ index, name }) => [index, name]));
  return readings.map((port) =>
    known.has(port.name) ? port : { ...port, name: names.get(port.index) ?? port.name },
  );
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
  const speedMbps = port.status === 'up' ? plausibleSpeed(port.speedMbps) : null;
  const highestMbps = plausibleSpeed(before?.expectedMbps ?? null) ?? 0;
  const expectedMbps = isWatched ? Math.max(highestMbps, speedMbps ?? 0) : 0;
  return {
    ...port,
    ...portRates(before, reading, poll),
    ...(poll.isPartial &&
      (before === undefined || before.isProvisional) && { isProvisional: true }),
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
