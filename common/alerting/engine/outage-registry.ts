import type { Condition } from '../alert';
import type { IncidentSubject } from './incident';

/** After it came back something has so long until what depends on it counts: services start, checks run. */
export const RETURN_GRACE_MS = 90_000;

/** What is wrong, or was until a moment ago. */
export interface Outage {
  /** As it was when it was last wrong. */
  readonly condition: Condition;
  /** When the engine learned that it stands so, or of its end after a restart. */
  readonly changedMs: number;
  /** When the grace after its end is over; null while it is wrong. */
  readonly untilMs: number | null;
}

/** Things on which others depend: which are wrong, and which came back a moment ago. */
export class OutageRegistry {
  readonly #troubles = new Map<string, Outage>();

  /** How one stands now. @returns whether it is wrong, or well, otherwise than before */
  note(id: string, condition: Condition, changedMs: number): boolean {
    const before = this.#troubles.get(id);
    const wasWrong = before?.untilMs === null;
    if (condition.severity !== 'ok')
      this.#troubles.set(id, { condition, changedMs, untilMs: null });
    else if (wasWrong) this.#end(id, before, changedMs);
    return wasWrong !== (condition.severity !== 'ok');
  }

  /** As an earlier engine left it; a grace that is over ends at the next look. */
  restore(id: string, { condition, worst, changedMs }: IncidentSubject): void {
    if (condition.severity !== 'ok') this.note(id, condition, changedMs);
    else this.#end(id, { condition: { ...condition, severity: worst }, changedMs }, changedMs);
  }

  find(id: string): Outage | undefined {
    return this.#troubles.get(id);
  }

  forget(id: string): void {
    this.#troubles.delete(id);
  }

  /** @returns whether the grace of any has ended */
  look(nowMs: number): boolean {
    const before = this.#troubles.size;
    for (const [id, { untilMs }] of this.#troubles) {
      if (untilMs !== null && untilMs <= nowMs) this.#troubles.delete(id);
    }
    return this.#troubles.size < before;
  }

  /** When the next grace ends. */
  get nextMs(): number {
    let nextMs = Number.POSITIVE_INFINITY;
    for (const { untilMs } of this.#troubles.values()) nextMs = Math.min(nextMs, untilMs ?? nextMs);
    return nextMs;
  }

  /** The clock was set back by so much. */
  shift(byMs: number): void {
    for (const [id, { condition, changedMs, untilMs }] of this.#troubles) {
      const until = untilMs === null ? null : untilMs - byMs;
      this.#troubles.set(id, { condition, changedMs: changedMs - byMs, untilMs: until });
    }
  }

  /** Those that are wrong now. */
  *wrong(): Iterable<Condition> {
    for (const { condition, untilMs } of this.#troubles.values()) {
      if (untilMs === null) yield condition;
    }
  }

  #end(id: string, trouble: Omit<Outage, 'untilMs'>, endedMs: number): void {
    this.#troubles.set(id, { ...trouble, untilMs: endedMs + RETURN_GRACE_MS });
  }
}
