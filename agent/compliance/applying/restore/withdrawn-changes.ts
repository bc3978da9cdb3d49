import type { RuleEvent } from '@/common/compliance/compliance';
import { parseGeneratorId } from '@/common/compliance/generator-id';
import { commandOrder } from '../../planning/command-order';
import { kindOf, type RuleKind } from '../../planning/file-order';
import type { PassDeps } from '../../planning/pass-deps';
import type { Plan } from '../../planning/plan';
import { postCommand } from '../../planning/post-command';
import type { Step } from '../../planning/step';
import type { Commands } from '../pending-commands';
import { runVerified } from '../run-verified';
import { hasFailed } from '../verify-services';
import { unrestoredText } from './previous-state';
import { restoreFiles } from './restore-files';

const WITHDRAWN = 'the rule was changed or is no longer enforced, and its change was not complete';

/** A step's part of an open change, known only from the stored state. */
interface OpenChange extends Pick<Step, 'key' | 'restorable' | 'changeIds'> {
  readonly kind: RuleKind;
  /** The ID of its file, and its name. */
  readonly rules: string;
  readonly rule: string;
  readonly journalName: string;
  readonly isOwing: boolean;
  readonly attempted: Commands;
  readonly problems: string[];
}

/**
 * Restores and reports the open changes whose commands no pass would run, because their rule was
 * removed, waived, set to audit, made inapplicable or lost its commands.
 * @param keys the steps with an unverified change
 * @param plan their inspected files, if those still exist
 */
export async function restoreWithdrawn(
  keys: readonly string[],
  plan: Plan,
  report: (kind: RuleKind, event: RuleEvent) => void,
): Promise<void> {
  const { deps } = plan;
  const withdrawn = keys
    .map((key) => openChange(key, deps))
    .filter((change) => !isContinued(change, plan));
  // A rule without commands is restored only with the rule that it follows.
  const changes = withdrawn.filter(
    ({ kind, rules, restorable }) =>
      restorable.length > 0 &&
      withdrawn.some((other) => other.isOwing && other.kind === kind && other.rules === rules),
  );
  const unrestored = await restoreFiles(changes, deps);
  await repeatCommands(changes, plan);
  for (const { key } of withdrawn) deps.states.close(key);
  deps.states.save();
  const note =
    unrestored.length > 0 ? unrestoredText(unrestored) : 'the previous files were restored';
  for (const { kind, rules, rule, journalName, changeIds, problems } of changes) {
    if (unrestored.length === 0) deps.kinds[kind].owed.set(journalName, []);
    report(kind, {
      rules,
      rule,
      atMs: deps.clock.wallMs(),
      from: 'pending',
      to: unrestored.length + problems.length > 0 ? 'error' : 'not-eligible',
      text: [WITHDRAWN, note, ...problems].join('; '),
      changes: changeIds,
    });
  }
}

export function namesOf(key: string): Pick<OpenChange, 'kind' | 'rules' | 'rule' | 'journalName'> {
  const at = key.indexOf(': ');
  const [file, rule] = [key.slice(0, at), key.slice(at + 2)];
  const rules = parseGeneratorId(file) ?? file;
  return { kind: kindOf(key), rules, rule, journalName: `${rules}: ${rule}` };
}

/** The stored commands of a step, whether or not its rule still exists. */
export function pendingCommandsOf(key: string, { kinds }: PassDeps): Commands {
  const { kind, journalName } = namesOf(key);
  return kinds[kind].owed.of(journalName);
}

function openChange(key: string, deps: PassDeps): OpenChange {
  const { open = [], unrestored = [], attempted = [] } = deps.states.of(key);
  return {
    ...{ key, ...namesOf(key), attempted },
    isOwing: pendingCommandsOf(key, deps).length > 0,
    restorable: [...new Set([...unrestored, ...open])],
    changeIds: [],
    problems: [],
  };
}

/** Whether the rule's next pass completes or restores the change. */
function isContinued({ key, isOwing }: OpenChange, { steps }: Plan): boolean {
  const step = steps.find((each) => each.key === key);
  if (step === undefined || !step.isEnforced || step.result.state === 'not-eligible') return false;
  return !isOwing || step.resolved === undefined || step.commands.length > 0;
}

/** Lets the services that may have loaded the new files load the restored ones. */
async function repeatCommands(changes: readonly OpenChange[], plan: Plan): Promise<void> {
  const { enforcer, machine } = plan.deps;
  const lists = new Map(changes.map((change) => [change, change.attempted]));
  for (const { words, owners } of commandOrder(lists)) {
    const author = { rule: owners[0]?.journalName ?? '', version: '' };
    try {
      const { made } = await runVerified(words, plan.deps, {
        run: () => enforcer.make(postCommand(words), author),
        needsStart: (name) => machine.service(name).then(hasFailed, () => false),
      });
      for (const { changeIds, problems } of owners) {
        if (made.is === 'made') changeIds.push(made.id);
        else problems.push(`failed to run ${words.join(' ')} again: ${made.reason}`);
      }
    } catch (error) {
      for (const { problems } of owners) problems.push(plan.failureText(error));
    }
  }
}
