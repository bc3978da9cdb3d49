import { z } from 'zod';
import { episode } from './episodes';
import { levelHistory } from './level-history';

export const DIRECTIONS = ['above', 'below', 'growth'] as const;

/** Which departures from the usual range matter. */
export interface Tolerance {
  /** `growth` is `above` for a value that accumulates, such as a backlog. */
  readonly direction: (typeof DIRECTIONS)[number];
  /** The value must differ from the range by more than this factor, and more than the margin. */
  readonly factor: number;
  readonly margin: number;
  readonly forMs: number;
}

export interface Sample {
  readonly value: number;
  /** Monotonic time since the previous sample. All durations are sums of these. */
  readonly elapsedMs: number;
  /** Selects only the time of day. */
  readonly wallMs: number;
  /** The value was absent from the previous run. */
  readonly followsGap?: boolean;
  /** False keeps the baseline learning. */
  readonly isReady: boolean;
}

/** A value outside the tolerance, with the usual range at the time that it left. */
const departure = z.object({
  low: z.number(),
  high: z.number(),
  fromMs: z.number(),
  lastedMs: z.number(),
  worst: z.number(),
  isConfirmed: z.boolean(),
  /** How long the value has been back; null while it is not. */
  backMs: z.number().nullable(),
});

export type Departure = Readonly<z.output<typeof departure>>;

/** An increase that has neither reversed nor stalled. */
const rise = z.object({
  from: z.number(),
  peak: z.number(),
  /** From the start to the peak, and since the peak. */
  roseMs: z.number(),
  stalledMs: z.number(),
});

export type Rise = Readonly<z.output<typeof rise>>;

/** All that is known of one value's past. */
export const baseline = z.object({
  direction: z.enum(DIRECTIONS),
  learnedMs: z.number(),
  /** The block in progress. Its level is the one that the value sustained throughout. */
  level: z.number().nullable(),
  blockMs: z.number(),
  /** The levels of the newest blocks, which may yet prove to be the start of an outage. */
  held: z.array(z.number()).readonly(),
  /** The levels of the blocks before those. */
  recent: z.array(z.number()).readonly(),
  history: levelHistory,
  episodes: z.array(episode).readonly(),
  departure: departure.nullable(),
  rise: rise.nullable(),
});

export type Baseline = Readonly<z.output<typeof baseline>>;

export function newBaseline(direction: Tolerance['direction']): Baseline {
  return {
    direction,
    learnedMs: 0,
    level: null,
    blockMs: 0,
    held: [],
    recent: [],
    history: [],
    episodes: [],
    departure: null,
    rise: null,
  };
}
