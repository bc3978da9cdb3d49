/** Resource limits for streams, before and after authentication. */
export const STREAM_LIMITS = {
  /** Opened by others and read, at once. */
  streams: 16,
  /** Of those, from one address. */
  streamsEach: 3,
  /** With those that wait for their turn: a whole fleet may join at once, behind one address. */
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
