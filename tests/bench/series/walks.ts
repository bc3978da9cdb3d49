import { seededRandom } from '@/common/base/random';

const GROUPS = [
  'cpu',
  'mem',
  'disk',
  'diskio',
  'net',
  'system',
  'swap',
  'processes',
  'netstat',
  'kernel',
];
const FIELDS = [
  'user',
  'system',
  'idle',
  'iowait',
  'irq',
  'softirq',
  'steal',
  'total',
  'read',
  'write',
];

/** `cpu_user`, `cpu_system` and so on; a host has a hundred. */
export function nameOf(metric: number): string {
  return `${GROUPS[Math.floor(metric / 10) % 10]}_${FIELDS[metric % 10]}`;
}

export function hostOf(host: number): string {
  return `h${String(host).padStart(4, '0')}`;
}

/**
 * Values that compress like real host metrics. Of ten series, six are random-walk percentages with
 * two decimals, one has one decimal, one is a rarely changing size and two are counters.
 */
export class Walks {
  readonly #random = seededRandom(7);
  readonly #hundredths = new Map<number, number>();

  /** Advances a series and returns its value. */
  next(host: number, metric: number): number {
    const series = host * 100 + metric;
    const field = metric % 10;
    const before = this.#hundredths.get(series) ?? this.#first(field);
    const after = this.#step(field, before);
    this.#hundredths.set(series, after);
    return after / 100;
  }

  #first(field: number): number {
    if (field < 7) return this.#whole(10_000);
    return field === 7 ? (1 + this.#whole(64)) * 2 ** 30 * 100 : this.#whole(1e9) * 100;
  }

  #step(field: number, before: number): number {
    if (field < 6) return reflected(before + this.#whole(301) - 150);
    if (field === 6) return reflected(Math.round(before / 10) * 10 + (this.#whole(21) - 10) * 10);
    if (field === 7) return this.#whole(100) === 0 ? before + 4_096 * 100 : before;
    return before + this.#whole(1_000) * 100;
  }

  #whole(below: number): number {
    return Math.floor(this.#random.next() * below);
  }
}

/** Keeps the value between 0 and 100 percent. */
function reflected(hundredths: number): number {
  return hundredths < 0 ? -hundredths : hundredths > 10_000 ? 20_000 - hundredths : hundredths;
}
