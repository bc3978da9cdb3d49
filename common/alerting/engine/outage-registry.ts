import type { Condition } from '../alert';
import type { IncidentSubject } from './incident';

/** Dependents stay inhibited this long after a recovery, while services start and checks run. */
export const RETURN_GRACE_MS = 90_000;

/** A current or just-ended failure. */
export interface Outage {
  /** The last failing condition. */
  readonly condition: Condition;
  /** When the engine observed this state or, after a restart, its end. */
  readonly changedMs: number;
  /** End of the recovery grace period; null while failing. */
  readonly untilMs: number | null;
}

/** Tracks failing and recently recovered dependencies. */
export class OutageRegistry {
  readonly #outages = new Map<string, Outage>();

  /**
   * Records a condition.
   * @returns whether the failure state changed
   */
  note(id: string, condition: Condition, changedMs: number): boolean {
    const before = this.#outages.get(id);
    const wasWrong = before?.untilMs === null;
    if (condition.severity !== 'ok') this.#outages.set(id, { condition, changedMs, untilMs: null });
    else if (wasWrong) this.#end(id, before, changedMs);
    return wasWrong !== (condition.severity !== 'ok');
  }

  /** Restores saved state. Expired grace periods end at the next evaluation. */
  restore(id: string, { condition, worst, changedMs }: IncidentSubject): void {
    if (condition.severity !== 'ok') this.note(id, condition, changedMs);
    else this.#end(id, { condition: { ...condition, severity: worst }, changedMs }, changedMs);
  }

  find(id: string): Outage | undefined {
    return this.#outages.get(id);
  }

  forget(id: string): void {
    this.#outages.delete(id);
  }

  /** @returns whether any grace period has ended */
  look(nowMs: number): boolean {
    const before = this.#outages.size;
    for (const [id, { untilMs }] of this.#outages) {
      if (untilMs !== null && untilMs <= nowMs) this.#outages.delete(id);
    }
    return this.#outages.size < before;
  }

  /** When the next grace period ends. */
  get nextMs(): number {
    let nextMs = Number.POSITIVE_INFINITY;
    for (const { untilMs } of this.#outages.values()) nextMs = Math.min(nextMs, untilMs ?? nextMs);
    return nextMs;
  }

  /** Adjusts timestamps after a backward clock step. */
  shift(byMs: number): void {
    for (const [id, { condition, changedMs, untilMs }] of this.#outages) {
      const until = untilMs === null ? null : untilMs - byMs;
      this.#outages.set(id, { condition, changedMs: changedMs - byMs, untilMs: until });
    }
  }

  /** The currently failing conditions. */
  *wrong(): Iterable<Condition> {
    for (const { condition, untilMs } of this.#outages.values()) {
      if (untilMs === null) yield condition;
    }
  }

  #end(id: string, outage: Omit<Outage, 'untilMs'>, endedMs: number): void {
    this.#outages.set(id, { ...outage, untilMs: endedMs + RETURN_GRACE_MS });
  }
}
