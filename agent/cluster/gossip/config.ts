import { HOUR_MS } from '@/common/base/duration';

/** Protocol settings. Use a preset, and override fields only as a test or network requires. */
export interface GossipConfig {
  /**
   * One member is probed per interval, so n members take n intervals. Longer: less traffic, slower
   * detection.
   */
  readonly probeIntervalMs: number;
  /**
   * Bounds of the timeout before indirect probes start. It follows the measured round trips (RFC
   * 6298: smoothed + 4 · deviation). Lower: faster crash detection, more needless indirect probes
   * of busy hosts.
   */
  readonly probeTimeoutMsMin: number;
  readonly probeTimeoutMsMax: number;
  /** The number of members used for indirect probes. */
  readonly helperCount: number;
  /**
   * Rounds of direct and indirect probes, one timeout apart. At 20% packet loss, each round divides
   * false suspicions by 13.
   */
  readonly helperRounds: number;
  /** The maximum local health score. Probe intervals and timeouts are scaled by 1 + score. */
  readonly awarenessMax: number;
  /** Sets the minimum suspicion timeout: `suspicionFactor · max(1, log10 n) · probeIntervalMs`. */
  readonly suspicionFactor: number;
  /**
   * The maximum suspicion timeout as a multiple of the minimum. It applies without confirmations.
   */
  readonly suspicionMaxFactor: number;
  /** Confirmations that reduce the timeout to the minimum; 0 always uses the minimum. */
  readonly confirmationsExpected: number;
  /** The expected number of zone members that probe a new suspect themselves; 0 for none. */
  readonly witnessesExpected: number;
  /** The next packet to a suspect includes the suspicions against it. */
  readonly hasBuddy: boolean;
  /** How long a timer that fires late, after a pause of this agent, waits for queued packets. */
  readonly graceMs: number;
  /**
   * Pending broadcasts go to `gossipFanout` members per interval, in addition to piggybacking on
   * probes.
   */
  readonly gossipIntervalMs: number;
  readonly gossipFanout: number;
  /**
   * Each member sends a broadcast `transmitFactor · (1 + ⌈log10(n + 1)⌉)` times, so about e^-8 of a
   * small zone miss it. Higher: fewer misses, more traffic.
   */
  readonly transmitFactor: number;
  /**
   * The push-pull interval, scaled by 1 + log2(n / 128) above 128 members. It bounds how long a
   * death is missed, and with the two-witness suspicion timeout must stay within a minute.
   */
  readonly exchangeIntervalMs: number;
  /** Interval of push-pull with each neighbouring zone. Broadcasts are forwarded immediately. */
  readonly borderIntervalMs: number;
  /** The timeout of stream requests. Probes use `probeTimeoutMsMax`. */
  readonly exchangeTimeoutMs: number;
  /** Zone-wide pings to dead members per probe interval. They heal partitions. */
  readonly deadPingsExpected: number;
  /**
   * How long dead members are kept and pinged. Departed members are kept to prevent their revival.
   */
  readonly deadKeptMs: number;
  readonly leftKeptMs: number;
  /** The initial delay before an isolated member retries its seeds. It doubles each time. */
  readonly rejoinIntervalMsMin: number;
  readonly rejoinIntervalMsMax: number;
  /** Minimum interval between metadata broadcasts that change only check counts. */
  readonly cardIntervalMs: number;
  readonly eventKeptMs: number;
  /** Limits the memory that a holder of the zone key can make others use. */
  readonly membersMax: number;
}

/** One site: round trips of a few milliseconds. */
export const LAN: GossipConfig = {
  probeIntervalMs: 1_000,
  probeTimeoutMsMin: 150,
  probeTimeoutMsMax: 500,
  helperCount: 3,
  helperRounds: 3,
  awarenessMax: 8,
  suspicionFactor: 2,
  suspicionMaxFactor: 6,
  confirmationsExpected: 3,
  witnessesExpected: 5,
  hasBuddy: true,
  graceMs: 1_000,
  gossipIntervalMs: 200,
  gossipFanout: 3,
  transmitFactor: 4,
  exchangeIntervalMs: 20_000,
  borderIntervalMs: 10_000,
  exchangeTimeoutMs: 10_000,
  deadPingsExpected: 2,
  deadKeptMs: 72 * HOUR_MS,
  leftKeptMs: 48 * HOUR_MS,
  rejoinIntervalMsMin: 1_000,
  rejoinIntervalMsMax: 30_000,
  cardIntervalMs: 5_000,
  eventKeptMs: 900_000,
  membersMax: 16_384,
};

/** Distant sites: round trips of hundreds of milliseconds, and costly traffic. */
export const WAN: GossipConfig = {
  ...LAN,
  probeIntervalMs: 3_000,
  probeTimeoutMsMin: 500,
  probeTimeoutMsMax: 2_000,
  gossipIntervalMs: 500,
  exchangeIntervalMs: 60_000,
  borderIntervalMs: 30_000,
  exchangeTimeoutMs: 30_000,
};

/** Agents on one machine, as in a demonstration. */
export const LOCAL: GossipConfig = {
  ...LAN,
  probeTimeoutMsMin: 100,
  probeTimeoutMsMax: 300,
  gossipIntervalMs: 100,
  exchangeIntervalMs: 15_000,
};
