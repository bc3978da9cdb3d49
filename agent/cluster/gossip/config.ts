/** The knobs of the protocol. Take a preset; a field is changed where a test or a network demands it. */
export interface GossipConfig {
  /**
   * One member is probed per interval, so n members take n intervals. Longer: less traffic, slower
   * detection.
   */
  readonly probeIntervalMs: number;
  /**
   * How long an answer is awaited before helpers are asked. Follows the round trips measured
   * (RFC 6298: smoothed + 4 · deviation) between these two. Lower: crashes are known sooner, and a
   * busy machine is asked for in vain more often.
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
  /** The highest score of local health: interval and time-out of probes are scaled by 1 + score. */
  readonly awarenessMax: number;
  /** Least time to refute, in intervals: `suspicionFactor · max(1, log10 n) · probeIntervalMs`. */
  readonly suspicionFactor: number;
  /** Most time to refute, in least times: what a lone accuser has to wait. */
  readonly suspicionMaxFactor: number;
  /** Further accusers that bring the most time down to the least; 0 for always the least. */
  readonly confirmationsExpected: number;
  /** How many of a zone probe a fresh suspect themselves, about; 0 for none. */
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
  /** A question over a stream waits this long for its answer; probes wait for `probeTimeoutMsMax`. */
  readonly exchangeTimeoutMs: number;
  /** Pings to the dead each probe interval, by the whole zone together: how partitions find back. */
  readonly deadPingsExpected: number;
  /** The dead are kept and pinged for this long, who left is remembered so that nobody revives it. */
  readonly deadKeptMs: number;
  readonly leftKeptMs: number;
  /** The initial delay before an isolated member retries its seeds. It doubles each time. */
  readonly rejoinIntervalMsMin: number;
  readonly rejoinIntervalMsMax: number;
  /** Minimum interval between metadata broadcasts that change only check counts. */
  readonly cardIntervalMs: number;
  readonly eventKeptMs: number;
  /** More are not taken in: what one who holds the zone's key can make others remember is bounded. */
  readonly membersMax: number;
}

const HOUR_MS = 3_600_000;

/** One site: round trips of some milliseconds. */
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

/** Sites far apart: round trips of hundreds of milliseconds, and bytes that cost. */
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
