import { z } from 'zod';
import { StoredState, type StoredStateDeps } from '@/agent/platform/stored-state';

const discarded = z.object({
  rule: z.string(),
  version: z.string().optional(),
  type: z.string(),
  /** The time of the newest change. */
  atMs: z.number(),
  /** What the newest changes affected. */
  objects: z.array(z.string()),
});
export type Discarded = z.output<typeof discarded>;

const state = z.object({ version: z.literal(1), rules: z.array(discarded) });
type State = z.output<typeof state>;

const RULES_MAX = 500;
const OBJECTS_MAX = 10;

/** The rules whose changes have left the journal, so that a rollback can report them. */
export class DiscardedChanges {
  readonly #stored: StoredState<State>;

  constructor(deps: Omit<StoredStateDeps<State>, 'form'>) {
    this.#stored = new StoredState({ ...deps, form: state });
  }

  since(fromMs: number): Discarded[] {
    return (this.#stored.read()?.rules ?? []).filter(({ atMs }) => atMs >= fromMs);
  }

  /** @param changes oldest first */
  add(changes: readonly Discarded[]): void {
    if (changes.length === 0) return;
    const rules = new Map<string, Discarded>();
    for (const change of [...this.since(0), ...changes]) {
      const key = `${change.rule} ${change.version}`;
      const objects = new Set([...(rules.get(key)?.objects ?? []), ...change.objects]);
      rules.delete(key);
      rules.set(key, { ...change, objects: [...objects].slice(-OBJECTS_MAX) });
    }
    this.#stored.write({ version: 1, rules: [...rules.values()].slice(-RULES_MAX) });
  }
}
