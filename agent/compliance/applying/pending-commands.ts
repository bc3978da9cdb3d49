import { z } from 'zod';
import { StoredState } from '@/agent/platform/stored-state';
import type { Log } from '@/common/base/log';

export type Commands = readonly (readonly string[])[];

export interface PendingCommandsDeps {
  readonly log: Log;
  /** Persists pending commands across restarts. */
  readonly path: string;
}

const file = z.object({
  version: z.literal(1),
  due: z.record(z.string(), z.string().array().readonly().array().readonly()),
});

/** Pending post-commands by rule. They are stored before the change, so a crash cannot skip them. */
export class PendingCommands {
  readonly #stored: StoredState<z.output<typeof file>>;
  readonly #due: Map<string, Commands>;

  constructor(deps: PendingCommandsDeps) {
    this.#stored = new StoredState({ ...deps, form: file });
    this.#due = new Map<string, Commands>(Object.entries(this.#stored.read()?.due ?? {}));
  }

  of(rule: string): Commands {
    return this.#due.get(rule) ?? [];
  }

  set(rule: string, commands: Commands): void {
    if (commands.length > 0) this.#due.set(rule, commands);
    else if (!this.#due.delete(rule)) return;
    this.#stored.write({ version: 1, due: Object.fromEntries(this.#due) });
  }
}
