import { z } from 'zod';
import { StoredState } from '@/agent/platform/stored-state';
import type { Log } from '@/common/base/log';
import { type CommandChange, interruptedBy } from './change';
import type { Enforced, Enforcer } from './enforcer';
import { postCommand } from './post-command';
import type { ChangeAuthor } from './remediation-loops';

type Commands = readonly (readonly string[])[];
type Make = Pick<Enforcer, 'make'>;

export interface PendingCommandsDeps {
  readonly log: Log;
  /** Persists pending commands across restarts. */
  readonly path: string;
}

const file = z.object({
  version: z.literal(1),
  due: z.record(z.string(), z.string().array().readonly().array().readonly()),
});

/**
 * Pending post-commands by rule. A command that interrupts a service, and any after it, waits until
 * the end of the file, so that one restart serves all rules.
 */
export class PendingCommands {
  readonly #stored: StoredState<z.output<typeof file>>;
  readonly #due: Map<string, Commands>;

  constructor(deps: PendingCommandsDeps) {
    this.#stored = new StoredState({ ...deps, form: file });
    this.#due = new Map<string, Commands>(Object.entries(this.#stored.read()?.due ?? {}));
  }

  has(rule: string): boolean {
    return this.#due.has(rule);
  }

  /**
   * Call before the change, so that a crash cannot skip the reload.
   * @returns a function that cancels it if the change fails
   */
  enqueue(rule: string, commands: Commands): () => void {
    if (commands.length === 0) return () => undefined;
    const before = this.#due.get(rule) ?? [];
    this.#keep(rule, commands);
    return () => this.#keep(rule, before);
  }

  /**
   * Runs the commands that interrupt no service.
   * @param changes collects the IDs of those that ran, even if a later one fails
   * @returns why some are still pending; empty if none are
   * @throws {AppError} if one fails
   */
  runSoon(author: ChangeAuthor, enforcer: Make, changes: string[]): Promise<string> {
    const isTime = ({ interrupts }: CommandChange) => interrupts !== true;
    return this.#run({ author, changes, isTime, make: making(author, enforcer) });
  }

  /** Runs the remaining commands rule by rule, restarting each service only once. */
  settler(enforcer: Make): (author: ChangeAuthor, changes: string[]) => Promise<string> {
    const interrupted = new Map<string, Enforced>();
    return (author, changes) => {
      const make = making(author, enforcer);
      const makeOnce = async (command: CommandChange) => {
        const keys = interruptionsOf(command);
        const known = interrupted.get(keys[0] ?? '');
        if (known !== undefined && keys.every((key) => interrupted.has(key))) return known;
        const made = await make(command);
        if (made.is === 'made') for (const key of keys) interrupted.set(key, made);
        return made;
      };
      return this.#run({ author, changes, isTime: () => true, make: makeOnce });
    };
  }

  async #run({ author: { rule }, changes, isTime, make }: OwedRun): Promise<string> {
    let due = this.#due.get(rule) ?? [];
    for (let [next] = due; next !== undefined; [next] = due) {
      const command = postCommand(next);
      if (!isTime(command)) return '';
      const made = await make(command);
      if (made.is === 'refused') return `${next.join(' ')} is pending: ${made.reason}`;
      changes.push(made.id);
      due = due.slice(1);
      this.#keep(rule, due);
    }
    return '';
  }

  #keep(rule: string, commands: Commands): void {
    if (commands.length > 0) this.#due.set(rule, commands);
    else this.#due.delete(rule);
    this.#stored.write({ version: 1, due: Object.fromEntries(this.#due) });
  }
}

interface OwedRun {
  readonly author: ChangeAuthor;
  readonly changes: string[];
  readonly isTime: (command: CommandChange) => boolean;
  readonly make: (command: CommandChange) => Promise<Enforced>;
}

function making(author: ChangeAuthor, enforcer: Make) {
  return (command: CommandChange) => enforcer.make(command, author, undefined);
}

/** All restarts of a service are equivalent, but a stop is distinct. */
function interruptionsOf(command: CommandChange): readonly string[] {
  const services = interruptedBy(command);
  return command.words.includes('stop') ? services.map((each) => `stop ${each}`) : services;
}
