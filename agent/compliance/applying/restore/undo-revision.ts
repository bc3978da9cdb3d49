import type { RolledBackRevision } from '@/agent/uplink/pushed-packs/rolled-back-revision';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { RuleEvent } from '@/common/compliance/compliance';
import { reportedGeneratorId } from '@/common/compliance/generator-id';
import { rolledBackText } from '@/common/packs/rollout';
import type { Compliance } from '../../compliance';
import { changeText, objectOf } from '../../planning/change';
import type { Enforced, Enforcer } from '../enforcer';
import { runVerified } from '../run-verified';
import type { VerificationDeps } from '../verify-services';
import { hasFailed } from '../verify-services';
import type { JournalEntry } from './change-journal';

export interface RepeatDeps extends VerificationDeps {
  readonly enforcer: Pick<Enforcer, 'repeat' | 'startAgain'>;
}

export interface UndoRevisionDeps extends RepeatDeps {
  readonly clock: Clock;
  readonly enforcer: RepeatDeps['enforcer'] &
    Pick<Enforcer, 'changesSince' | 'gapsSince' | 'revert'>;
  /** All rule runners, including generators. */
  readonly keepers: readonly Pick<Compliance, 'enforcedRules'>[];
}

const DISCARDED =
  'the journal no longer has the oldest changes of this rule; check everything that it manages';
const DAMAGED = "check the files that this revision's rules manage";

/** The outcome of reverting one rule's changes. */
export interface UndoOutcome {
  /** The IDs of the reverting changes. */
  readonly changes: string[];
  readonly done: string[];
  readonly left: string[];
}

interface Undoing extends UndoOutcome {
  type?: string;
  readonly entries: JournalEntry[];
}

/**
 * Reverts the changes of rules that a rollback removed, newest first, and repeats their follow-up
 * commands. Rules that are still enforced remediate themselves. Call it between passes.
 * @returns each rule's outcome and any manual steps
 */
export async function undoRevision(
  { scope, revision, sinceMs, packs }: RolledBackRevision,
  deps: UndoRevisionDeps,
): Promise<readonly RuleEvent[]> {
  const { clock, enforcer, keepers } = deps;
  const present = new Set(keepers.flatMap(rulesOf));
  const isRemoved = ({ rule, version }: { rule: string; version?: string | undefined }): boolean =>
    packs.includes(packOf(rule)) && !present.has(`${rule} ${version}`);
  const undoings = new Map<string, Undoing>();
  const undoingOf = (rule: string): Undoing => {
    const undoing = undoings.get(rule) ?? { entries: [], changes: [], done: [], left: [] };
    undoings.set(rule, undoing);
    return undoing;
  };
  const { discarded, unreadable } = enforcer.gapsSince(sinceMs);
  const newest = enforcer
    .changesSince(sinceMs)
    .flatMap((entry) => [entry, ...(entry.sharedWith ?? []).map((by) => ({ ...entry, ...by }))])
    .toReversed();
  for (const entry of [
    ...newest.filter(writesFiles),
    ...newest.filter((one) => !writesFiles(one)),
  ]) {
    if (!isRemoved(entry) && !isLastingCommand(entry, packs)) continue;
    const undoing = undoingOf(entry.rule);
    undoing.entries.push(entry);
    if (entry.type === undefined) continue;
    undoing.type = entry.type;
    await attempt(undoing, `restore ${objectOf(entry.change)}`, () => enforcer.revert(entry));
  }
  for (const { rule, type, objects } of discarded.filter(isRemoved)) {
    undoingOf(rule).type = type;
    undoingOf(rule).left.push(`failed to restore ${objects.join(', ')}: ${DISCARDED}`);
  }
  // The rule of a damaged entry is unknown.
  for (const reason of unreadable)
    undoingOf(`${packs[0]}.journal: Change journal`).left.push(`${reason}; ${DAMAGED}`);
  const ran = new Map<string, Enforced>();
  for (const undoing of undoings.values()) await runAgain(undoing, deps, ran);
  const atMs = clock.wallMs();
  // For changes that are already reverted, only commands remain.
  const all = [...undoings].filter(([, { done, left }]) => done.length + left.length > 0);
  return all.map(([author, { type, changes, done, left }]) => {
    const at = author.indexOf(': ');
    const [id, rule] = [author.slice(0, at), author.slice(at + 2)];
    const rules = type === 'generator' ? reportedGeneratorId(id) : id;
    const text = `${rolledBackText(scope, revision)}${[...new Set([...left, ...done])].join('; ')}`;
    const to = left.length > 0 ? 'error' : 'not-eligible';
    return { rules, rule, atMs, text, changes, from: 'fixed', to };
  });
}

/**
 * A rule that stays, such as a migration for each release, reverts neither what it ran nor the
 * removal of a tree.
 */
function isLastingCommand({ type, rule, change }: JournalEntry, packs: readonly string[]): boolean {
  return (type === 'command' || change.is === 'remove-tree') && packs.includes(packOf(rule));
}

/** Other commands are reverted last, because a service or a mount reads the restored files. */
export function writesFiles({ change }: JournalEntry): boolean {
  return change.is !== 'command' || change.target !== undefined;
}

/**
 * Repeats post-commands, because a service has loaded the file that was reverted.
 * @param ran collects the commands run; all files are already restored, so each runs once for all
 *   rules
 */
async function runAgain(
  undoing: Undoing,
  deps: UndoRevisionDeps,
  ran: Map<string, Enforced>,
): Promise<void> {
  if (undoing.changes.length === 0) return;
  const after = undoing.entries.filter(({ type }) => type === undefined).toReversed();
  const commands = new Map(after.map((entry) => [changeText(entry.change), entry]));
  for (const [text, entry] of commands) {
    await attempt(undoing, `${text} again`, async () => {
      const made = ran.get(text) ?? (await repeat(entry, deps));
      ran.set(text, made);
      return made;
    });
  }
}

export async function repeat(entry: JournalEntry, deps: RepeatDeps): Promise<Enforced> {
  const isDown = (name: string): Promise<boolean> =>
    deps.machine.service(name).then(hasFailed, () => false);
  const words = entry.change.is === 'command' ? entry.change.words : [];
  const run = (): Promise<Enforced> => deps.enforcer.repeat(entry);
  const { made, services } = await runVerified(words, deps, { run, needsStart: isDown });
  for (const { name } of services) {
    if (await isDown(name))
      throw new AppError('INVALID', `service ${name} fails with the previous files too`);
  }
  return made;
}

export async function attempt(
  { changes, done, left }: UndoOutcome,
  text: string,
  act: () => Promise<Enforced | undefined>,
): Promise<void> {
  try {
    const made = await act();
    if (made === undefined) return;
    if (made.is === 'refused') {
      left.push(`failed to ${text}: ${made.reason}`);
      return;
    }
    changes.push(made.id);
    done.push(text);
  } catch (error) {
    if (!AppError.is(error)) throw error;
    left.push(error.message);
  }
}

/** The enforced rules with their versions, in the journal's format. */
function rulesOf(stateWriter: Pick<Compliance, 'enforcedRules'>): string[] {
  return stateWriter
    .enforcedRules()
    .map(([id, { definition, version }]) => `${id}: ${definition.name} ${version}`);
}

function packOf(author: string): string {
  return author.slice(0, author.indexOf('.'));
}
