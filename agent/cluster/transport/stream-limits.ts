/** Resource limits for streams, before and after authentication. */
export const STREAM_LIMITS = {
  /** Inbound streams read concurrently. */
  streams: 16,
  /** The same limit per source address. */
  streamsEach: 3,
  /** Includes waiting streams. A whole fleet behind one address may join at once. */
  visitors: 512,
  visitorsEach: 128,
  /** An idle stream is evicted after this long if others are waiting. */
  silentMs: 500,
  /** From the first byte to the last. */
  totalMs: 10_000,
  questionBytes: 2 * 1024 * 1024,
  answerBytes: 4 * 1024 * 1024,
};

export type StreamLimits = typeof STREAM_LIMITS;
