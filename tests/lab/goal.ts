import { type Random, seededRandom } from '@/common/base/random';
import { timeLimit } from '../support/time-limit';
import type { Namespace } from './own-namespace';

export interface Goal {
  readonly summary: string;
  /** The private namespace that the scenario needs, because it modifies it. */
  readonly own?: Namespace;
  /** Why it cannot run here. */
  lacks(): string | undefined;
  /** @param numberOf returns a numeric command-line option or the given default */
  run(
    options: GoalOptions,
    numberOf: (name: string, otherwise: number) => number,
  ): Promise<Finding[]>;
}

/** Options for a scenario run. */
export interface GoalOptions {
  /** Working directory, created and emptied by the caller. */
  readonly folder: string;
  readonly seed: number;
  readonly random: Random;
  /** Prints a progress line. */
  readonly say: (line: string) => void;
  /** 0 lets the kernel choose. */
  readonly port: number;
  /** Whether to stop and evaluate the results so far. */
  readonly isOver: () => boolean;
}

/** A row of the results table. */
export interface Finding {
  readonly what: string;
  readonly figure: string;
  readonly threshold: string;
  readonly met: boolean;
}

/** Options for a run without an early stop. */
export function goalOptions(folder: string, seed: number): GoalOptions {
  return {
    folder,
    seed,
    random: seededRandom(seed),
    say: () => undefined,
    port: 0,
    isOver: () => false,
  };
}

/** A finding whose count must be zero. */
export function none(what: string, count: number): Finding {
  return { what, figure: String(count), threshold: '0', met: count === 0 };
}

/** As `atMost`, for a duration. See `timeLimit`. */
export function within(what: string, valueMs: number, maxMs: number): Finding {
  return atMost(what, valueMs / 1_000, timeLimit(maxMs) / 1_000, 's');
}

export function atMost(what: string, value: number, max: number, unit: string): Finding {
  const figure = `${Math.round(value * 10) / 10} ${unit}`;
  return { what, figure, threshold: `≤ ${max} ${unit}`, met: value <= max };
}

/** An informational finding without a threshold. */
export function noted(what: string, figure: string): Finding {
  return { what, figure, threshold: '', met: true };
}

export function between(random: Random, least: number, most: number): number {
  return least + random.next() * (most - least);
}

/** Log-uniform distribution: mostly short, sometimes long. */
export function spread(random: Random, least: number, most: number): number {
  return least * (most / least) ** random.next();
}

export function percentile(values: readonly number[], percent: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor((sorted.length * percent) / 100))] ?? 0;
}

export function distribution(values: readonly number[], unit: string): string {
  const at = (percent: number) => Math.round(percentile(values, percent));
  return `p50 ${at(50)}, p90 ${at(90)}, p99 ${at(99)}, max ${at(100)} ${unit}`;
}
