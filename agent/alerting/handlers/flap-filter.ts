import type { CheckState } from '@/common/base/check-state';
import type { CheckHistoryEntry, CheckReport } from '@/common/monitoring/check-report';

/**
 * Suppresses handler events while a check flaps, and remembers the last state that handlers saw.
 */
export class FlapFilter {
  readonly #known = new Map<string, CheckState>();

  /** @returns the check's previous state as seen by handlers */
  before({ id, state }: CheckReport, events: readonly CheckHistoryEntry[]): CheckState {
    const changed = events.find((event) => event.kind === 'state');
    const before = changed?.kind === 'state' ? changed.from : state;
    if (events.some(({ kind }) => kind === 'flapping-started')) this.#known.set(id, before);
    if (!events.some(({ kind }) => kind === 'flapping-ended')) return before;
    const known = this.#known.get(id);
    this.#known.delete(id);
    // The check was already flapping when the agent started.
    return known ?? 'unknown';
  }
}
