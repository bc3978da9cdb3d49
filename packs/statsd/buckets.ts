import { describeReceived, type ReceivedName } from '@/agent/collectors/listener/received-name';
import type { Refusal } from '@/agent/collectors/listener/refusal';
import type { Sample } from '@/agent/collectors/report-sink';
import type { SeriesDescription, Unit } from '@/common/base/metric';
import type { StatsdLine } from './statsd-line';

/** Aggregates one metric between flushes. */
export interface Bucket {
  /** The number of series it produces. */
  readonly seriesCount: number;
  /** @returns the reason, if the line is rejected */
  take(line: StatsdLine): Refusal | undefined;
  /**
   * Returns the aggregates and resets.
   * @param seconds since the previous flush; positive
   */
  flush(seconds: number): readonly Sample[];
}

type Leaf = readonly [leaf: string, unit: Unit, help: string];

/** One description per path suffix. The objects are reused across flushes. */
export function seriesOf(below: string, name: ReceivedName, leaves: readonly Leaf[]) {
  return leaves.map(([leaf, unit, help]) =>
    describeReceived(below, name, { leaf, unit, kind: 'gauge', help }),
  );
}

/** A counter such as `gorets:1|c`. An idle one reports zero. */
export class CounterBucket implements Bucket {
  readonly seriesCount = 2;
  readonly #series: readonly SeriesDescription[];
  #sum = 0;

  constructor(name: ReceivedName) {
    this.#series = seriesOf('statsd.counters', name, [
      ['count', 'count', 'Counter total since the last flush.'],
      ['rate', 'per-second', 'Counter rate per second.'],
    ]);
  }

  take({ values, rate }: StatsdLine): undefined {
    for (const value of values) this.#sum += Number(value) / rate;
  }

  flush(seconds: number): Sample[] {
    const values = [this.#sum, this.#sum / seconds];
    this.#sum = 0;
    return this.#series.map((series, index) => ({ series, value: values[index] ?? 0 }));
  }
}

/** A gauge such as `gaugor:333|g`. It keeps its last value; a signed value is a delta. */
export class GaugeBucket implements Bucket {
  readonly seriesCount = 1;
  readonly #series: SeriesDescription;
  #value = 0;

  constructor(name: ReceivedName) {
    this.#series = describeReceived('statsd.gauges', name, {
      unit: 'count',
      kind: 'gauge',
      help: 'The latest value that was sent.',
    });
  }

  take({ values }: StatsdLine): undefined {
    for (const value of values) {
      this.#value = /^[+-]/.test(value) ? this.#value + Number(value) : Number(value);
    }
  }

  flush(): Sample[] {
    return [{ series: this.#series, value: this.#value }];
  }
}

/** The budget of distinct members per flush interval, shared by all sets. */
export interface MemberBudget {
  left: number;
}

const MEMBER_LENGTH_MAX = 128;

/** A set such as `uniques:765|s`. Counts distinct values. */
export class SetBucket implements Bucket {
  readonly seriesCount = 1;
  readonly #series: SeriesDescription;
  readonly #room: MemberBudget;
  readonly #members = new Set<string>();

  constructor(name: ReceivedName, room: MemberBudget) {
    this.#room = room;
    this.#series = describeReceived('statsd.sets', name, {
      unit: 'count',
      kind: 'gauge',
      help: 'Unique values since the last flush.',
    });
  }

  take({ values: [member = ''] }: StatsdLine): Refusal | undefined {
    if (member.length > MEMBER_LENGTH_MAX) return 'too_long';
    if (this.#members.has(member)) return undefined;
    if (this.#room.left === 0) return 'too_many_values';
    this.#room.left -= 1;
    // Copy the string, because a slice would retain the whole line.
    this.#members.add(Buffer.from(member).toString());
    return undefined;
  }

  flush(): Sample[] {
    const value = this.#members.size;
    this.#room.left += value;
    this.#members.clear();
    return [{ series: this.#series, value }];
  }
}
