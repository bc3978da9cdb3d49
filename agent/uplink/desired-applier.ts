import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { type DesiredState, desiredState, NO_DESIRED_STATE } from '@/common/fleet/desired-state';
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
    if (!isDeepStrictEqual(this.current, NO_DESIRED_STATE)) apply(this.current);
  }

  /**
   * Compares the content, not just the revision: updates arrive in order, and a reinstalled or
   * restored server reuses numbers.
   * @param payload the unvalidated state
   */
  take(payload: unknown): void {
    const parsed = desiredState.safeParse(payload);
    if (!parsed.success) {
      this.#log.error('invalid desired state', { reason: parsed.error.message });
      return;
    }
    const state = parsed.data;
    if (isDeepStrictEqual(state, this.current)) return;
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
