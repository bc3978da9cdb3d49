import type { Condition } from '../alert';
import type { Silence } from '../silence';
import { compileMatcher, type Matches } from './matcher';
import { readCalendar, type SilenceCalendar, type SilenceSpan } from './silence-calendar';

interface Watched {
  readonly silence: Silence;
  readonly matches: Matches;
  readonly calendar: SilenceCalendar;
  span: SilenceSpan | null;
}

/** A silence that holds at this moment. */
export interface ActiveSilence {
  readonly silence: Silence;
  readonly untilMs: number;
}

/** One that ends by itself once all is well that it holds back. */
export interface EndingSilence {
  readonly id: string;
  readonly matches: Matches;
  readonly sinceMs: number;
}

/** Which silences hold now, and when that changes. */
export class SilenceWatch {
  #watched: readonly Watched[];
  #active: readonly Watched[] = [];
  #lookedMs = Number.POSITIVE_INFINITY;
  /** When another one begins or ends. */
  nextMs = Number.POSITIVE_INFINITY;

  constructor(silences: readonly Silence[]) {
    this.#watched = silences.filter(({ endedMs }) => endedMs === null).flatMap(watch);
  }

  /** @returns whether other silences hold than before */
  look(nowMs: number): boolean {
    if (nowMs >= this.#lookedMs && nowMs < this.nextMs) return false;
    this.#lookedMs = nowMs;
    const before = this.#active;
    for (const watched of this.#watched) watched.span = watched.calendar.next(nowMs);
    this.#active = this.#watched.filter(({ span }) => span !== null && span.startMs <= nowMs);
    const bounds = this.#watched.flatMap(({ span }) =>
      span === null ? [] : [span.startMs <= nowMs ? span.endMs : span.startMs],
    );
    this.nextMs = Math.min(Number.POSITIVE_INFINITY, ...bounds);
    return (
      before.length !== this.#active.length || before.some((one, at) => one !== this.#active[at])
    );
  }

  /** The one that holds it back for longest. */
  holding(condition: Condition): ActiveSilence | undefined {
    let longest: ActiveSilence | undefined;
    for (const { silence, matches, span } of this.#active) {
      const untilMs = span?.endMs ?? 0;
      if (untilMs <= (longest?.untilMs ?? 0) || !matches(condition, condition.severity)) continue;
      longest = { silence, untilMs };
    }
    return longest;
  }

  /** Those that hold now, and end by themselves once all is well. */
  endingWhenWell(): readonly EndingSilence[] {
    return this.#active
      .filter(({ silence }) => silence.endsWhenWell && silence.recurrence === null)
      .map(({ silence: { id, startsMs, createdMs }, matches }) => ({
        id,
        matches,
        sinceMs: Math.max(startsMs, createdMs),
      }));
  }

  end(silenceId: string): void {
    this.#watched = this.#watched.filter(({ silence }) => silence.id !== silenceId);
    this.#active = this.#active.filter(({ silence }) => silence.id !== silenceId);
  }
}

/** Fails open: an invalid silence matches nothing. */
function watch(silence: Silence): readonly Watched[] {
  try {
    const matches = compileMatcher(silence.matcher);
    return [{ silence, matches, calendar: readCalendar(silence), span: null }];
  } catch {
    return [];
  }
}
