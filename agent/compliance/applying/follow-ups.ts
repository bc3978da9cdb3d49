import { z } from 'zod';
import { StoredState, type StoredStateDeps } from '@/agent/platform/stored-state';
import { type Finding, joinFindings } from '../definitions/define-rule-type';
import type { Change, CommandChange } from '../planning/change';
import type { ChangeAuthor } from '../safeguards/remediation-loops';

const command = z.object({
  is: z.literal('command'),
  object: z.string(),
  words: z.string().array().readonly(),
  timeoutMs: z.number(),
  isFollowUp: z.boolean().default(true),
});

const state = z.object({
  version: z.literal(1),
  due: z.record(z.string(), z.object({ wanted: z.string(), commands: command.array() })),
});
type State = z.output<typeof state>;

/**
 * Pending commands that activate a rule's file changes, by rule. They are persisted, because the
 * next inspection would find only that the files are compliant.
 */
export class FollowUps {
  readonly #stored: StoredState<State>;
  readonly #due: Map<string, State['due'][string]>;

  constructor(deps: Omit<StoredStateDeps<State>, 'form'>) {
    this.#stored = new StoredState({ ...deps, form: state });
    this.#due = new Map(Object.entries(this.#stored.read()?.due ?? {}));
  }

  has(rule: string): boolean {
    return this.#due.has(rule);
  }

  /** Adds pending commands, unless the finding has them or the rule has changed. */
  addedTo(finding: Finding, author: ChangeAuthor): Finding {
    const due = this.#due.get(author.rule);
    if (due?.wanted !== wantedBy(author) || finding.changes.some(isFollowUp)) return finding;
    const differences = due.commands.map(({ words }) => {
      return { what: words.join(' '), expected: 'completed', found: 'pending' };
    });
    return joinFindings([{ differences, changes: due.commands }, finding]);
  }

  /** @param left the finding's unapplied changes */
  keep(author: ChangeAuthor, left: readonly Change[]): void {
    const commands = left.filter(isFollowUp).map((each) => command.parse(each));
    if (commands.length > 0) this.#due.set(author.rule, { wanted: wantedBy(author), commands });
    else if (!this.#due.delete(author.rule)) return;
    this.#stored.write({ version: 1, due: Object.fromEntries(this.#due) });
  }
}

function isFollowUp(change: Change): change is CommandChange {
  return change.is === 'command' && change.isFollowUp === true;
}

/**
 * The desired-state digest from a step's author. Editing `why` changes the rule's version but not this.
 */
function wantedBy({ version }: ChangeAuthor): string {
  return version.split(' ')[1] ?? '';
}
