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

export interface ActiveSilence {
  readonly silence: Silence;
  readonly untilMs: number;
}

/** A silence that expires once its suppressed problems recover. */
export interface EndingSilence {
  readonly id: string;
  readonly matches: Matches;
  readonly sinceMs: number;
}

/** Tracks active silences and their next transition. */
export class SilenceWatch {
  #watched: readonly Watched[];
  #active: readonly Watched[] = [];
  #lookedMs = Number.POSITIVE_INFINITY;
  /** When any silence next begins or ends. */
  nextMs = Number.POSITIVE_INFINITY;

  constructor(silences: readonly Silence[]) {
    this.#watched = silences.filter(({ endedMs }) => endedMs === null).flatMap(watch);
  }

  /** @returns whether the active set changed */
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

  /** The matching silence that ends last. */
  matchingSilence(condition: Condition): ActiveSilence | undefined {
    let longest: ActiveSilence | undefined;
    for (const { silence, matches, span } of this.#active) {
      const untilMs = span?.endMs ?? 0;
      if (untilMs <= (longest?.untilMs ?? 0) || !matches(condition, condition.severity)) continue;
      longest = { silence, untilMs };
    }
    return longest;
  }

  /** Active silences that expire on recovery. */
  expiringOnRecovery(): readonly EndingSilence[] {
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
