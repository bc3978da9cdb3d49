/** Why a listener rejects input. Each reason has a counter. */
export const REFUSALS = [
  /** Invalid protocol syntax. */
  'malformed',
  /** A valid but unsupported format, such as pickle or an event. */
  'not_supported',
  /** The line, the name or the tags. */
  'too_long',
  /** The per-sender or total series limit is reached. */
  'too_many_series',
  /** Too many distinct values or timestamps between two flushes. */
  'too_many_values',
  /** The sender exceeds its rate limit. */
  'too_fast',
  /** The timestamp is too far from the current time. */
  'wrong_time',
  /** The per-sender or total connection limit is reached. */
  'too_many_connections',
] as const;

export type Refusal = (typeof REFUSALS)[number];
