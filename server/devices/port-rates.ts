import type { PortRates } from '@/common/monitoring/devices/device';
import type { PortReading } from '@/common/monitoring/devices/device-reading';
import { SPEED_MBPS_MAX } from '@/common/monitoring/devices/port-speed';
import type { TrackedPort } from './device-memory';

export interface RateInterval {
  /** Since the counters were read; null if they cannot be compared. */
  readonly seconds: number | null;
  /** Too early for rates, because devices update their counters only every few seconds. */
  readonly isEarly: boolean;
}

export const NO_RATES: PortRates = {
  inBytes: null,
  outBytes: null,
  inErrors: null,
  outErrors: null,
};

const BYTES_PER_MBIT = 125_000;
/** The smallest Ethernet frame. */
const FRAME_BYTES = 64;
/** A virtual port can exceed its speed. One poll that does so is more likely a faulty counter. */
const FAST_POLLS = 2;

export function portRates(
  before: TrackedPort | undefined,
  reading: PortReading,
  { seconds, isEarly }: RateInterval,
): PortRates & Pick<TrackedPort, 'counters' | 'fastPolls'> {
  const { index, bits, counters } = reading;
  if (before?.index !== index || before.bits !== bits || seconds === null)
    return { ...NO_RATES, counters: isEarly ? [null, null, null, null] : counters };
  const { inBytes, outBytes, inErrors, outErrors, fastPolls = 0 } = before;
  if (isEarly)
    return { inBytes, outBytes, inErrors, outErrors, fastPolls, counters: before.counters };
  const rate = (at: 0 | 1 | 2 | 3, last: number | null) =>
    rateOf(before.counters[at], counters[at], seconds, last);
  // A counter that falls to zero may be a failed read, after which the old value returns.
  const base = (at: 0 | 1 | 2 | 3) =>
    counters[at] === 0 && before.counters[at] ? null : counters[at];
  const rates = {
    inBytes: rate(0, inBytes),
    outBytes: rate(1, outBytes),
    inErrors: rate(2, inErrors),
    outErrors: rate(3, outErrors),
  };
  return {
    ...plausibleRates(rates, reading.speedMbps, fastPolls),
    counters: [base(0), base(1), base(2), base(3)],
  };
}

function plausibleRates(rates: PortRates, speedMbps: number | null, fastBefore: number) {
  const limit = 2 * (speedMbps || SPEED_MBPS_MAX) * BYTES_PER_MBIT;
  const isFast = Math.max(rates.inBytes ?? 0, rates.outBytes ?? 0) > limit;
  const fastPolls = fastBefore >= FAST_POLLS ? fastBefore : Number(isFast) * (fastBefore + 1);
  const bytesMax = fastPolls >= FAST_POLLS ? SPEED_MBPS_MAX * BYTES_PER_MBIT : limit;
  const upTo = (max: number, rate: number | null) => (rate !== null && rate <= max ? rate : null);
  return {
    inBytes: upTo(bytesMax, rates.inBytes),
    outBytes: upTo(bytesMax, rates.outBytes),
    inErrors: upTo(bytesMax / FRAME_BYTES, rates.inErrors),
    outErrors: upTo(bytesMax / FRAME_BYTES, rates.outErrors),
    fastPolls,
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
