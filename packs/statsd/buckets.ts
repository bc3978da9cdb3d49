import { describeReceived, type ReceivedName } from '@/agent/collectors/listener/received-name';
import type { Refusal } from '@/agent/collectors/listener/refusal';
import type { Sample } from '@/agent/collectors/report-sink';
import type { SeriesDescription, Unit } from '@/common/base/metric';
import type { StatsdLine } from './statsd-line';

/** What has been sent under one name since the flush before. */
export interface Bucket {
  /** How many series it makes. */
  readonly seriesCount: number;
  /** @returns why it is refused */
  take(line: StatsdLine): Refusal | undefined;
  /**
   * Returns the aggregates and resets.
   * @param seconds since the previous flush; positive
   */
  flush(seconds: number): readonly Sample[];
}

type Leaf = readonly [leaf: string, unit: Unit, help: string];

/** Descriptions that stay the same objects from flush to flush, one for each last word of the path. */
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

/** `gaugor:333|g`: a value that holds until the next; with a sign it changes the one before. */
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

/** How many different members all sets together may have between two flushes. */
export interface MemberRoom {
  left: number;
}

const MEMBER_LENGTH_MAX = 128;

/** `uniques:765|s`: how many different ones there were. */
export class SetBucket implements Bucket {
  readonly seriesCount = 1;
  readonly #series: SeriesDescription;
  readonly #room: MemberRoom;
  readonly #members = new Set<string>();

  constructor(name: ReceivedName, room: MemberRoom) {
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
    // A text of its own: a piece of the line would keep all of that in memory.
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
