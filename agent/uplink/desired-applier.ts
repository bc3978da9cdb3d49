import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { type DesiredState, desiredState } from '@/common/fleet/desired-state';
import type { DesiredStore } from './desired-store';

export type ApplyDesired = (state: DesiredState) => void;

/** Applies the server's desired state to the agent. */
export class DesiredApplier {
  readonly #store: DesiredStore;
  readonly #log: Log;
  readonly #onApplied: (revision: number) => void;
  readonly #appliers: ApplyDesired[] = [];
  #appliedRevision: number;

  constructor(store: DesiredStore, log: Log, onApplied: (revision: number) => void) {
    this.#store = store;
    this.#log = log;
    this.#onApplied = onApplied;
    this.#appliedRevision = store.current.revision;
  }

  get current(): DesiredState {
    return this.#store.current;
  }

  /** The revision that all parts of the agent run. */
  get appliedRevision(): number {
    return this.#appliedRevision;
  }

  /** Calls the listener immediately with the stored state, then on each update. */
  onDesired(apply: ApplyDesired): void {
    this.#appliers.push(apply);
    if (this.current.revision > 0) apply(this.current);
  }

  /**
   * Accepts even a lower revision: updates arrive in order, and a reinstalled server restarts its
   * count.
   * @param payload the unvalidated state
   */
  take(payload: unknown): void {
    const parsed = desiredState.safeParse(payload);
    if (!parsed.success) {
      this.#log.error('invalid desired state', { reason: parsed.error.message });
      return;
    }
    const state = parsed.data;
    if (state.revision === this.current.revision) return;
    this.#store.replace(state);
    try {
      for (const apply of this.#appliers) apply(state);
    } catch (error) {
      const { revision } = state;
      this.#log.error('failed to apply desired state', { revision, reason: messageOf(error) });
      return;
    }
    this.#appliedRevision = state.revision;
    this.#onApplied(state.revision);
  }
}
