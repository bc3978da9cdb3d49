import { type Change, interruptedBy } from '../planning/change';
import { declaredCommand, postCommand } from '../planning/post-command';
import type { Step } from '../planning/step';

/** A system service that a change restarts or stops. */
export interface Interruption {
  /** Its name for the service manager, such as `nginx`. Absent if it may be any service. */
  readonly unit?: string;
  readonly isStop: boolean;
  readonly pack: string;
  /** The rule file or generator, and the rule. */
  readonly rules: string;
  readonly rule: string;
}

/** Keeps interruptions away from the clients of this host's services. */
export interface InterruptionGuard {
  /** Whether the host is waiting for a drain, or is drained. */
  readonly isActive: boolean;
  /** Whether the unit is down, or all the services that it provides are failing. */
  isFailing(interruption: Interruption): Promise<boolean>;
  /**
   * Starts a drain if one is needed. It ends by itself unless the caller keeps asking.
   * @returns whether the interruptions may happen now
   */
  request(interruptions: readonly Interruption[]): Promise<boolean>;
  /** Resolves when a requested drain is complete or abandoned, or after this time. */
  ready(timeoutMs: number): Promise<void>;
}

/** The planned changes and commands of a step that interrupt a service. */
export function interruptingChanges(step: Step): readonly Change[] {
  return changesOf(step).filter((one) => interruptedBy(one).length > 0);
}

/** The restarts and stops that a step names. */
export function interruptionsOf(step: Step): readonly Interruption[] {
  return possibleInterruptionsOf(step).filter(({ unit }) => unit !== undefined);
}

/** Also those that its packages and scripts may cause. */
export function possibleInterruptionsOf(step: Step): readonly Interruption[] {
  const author = { pack: step.pack, rules: step.file.key, rule: step.rule.definition.name };
  const all = changesOf(step).flatMap((change) => interruptionsBy(change, author));
  // A list of members must not wait for a drain, which would change such lists again.
  const { listsMembers, readsMembers } = step.file.compiled;
  const hasNewData = !step.isChanged && !step.hasSameDesiredState;
  const followsMembers = (listsMembers || readsMembers) && hasNewData;
  const isUrgent = followsMembers && step.rule.restarts === undefined;
  return isUrgent ? all.filter(({ unit }) => unit !== undefined) : all;
}

function changesOf({ planned, commands, rule }: Step): readonly Change[] {
  return [...planned, ...commands.map((words) => declaredCommand(words, rule.restarts))];
}

/** Also recognises a restart that a `command` rule runs. */
export function interruptionsBy(
  change: Change,
  author: Pick<Interruption, 'pack' | 'rules' | 'rule'>,
): readonly Interruption[] {
  if (change.is !== 'command') return [];
  const { words, interrupts, mayInterrupt } = change;
  const unnamed =
    mayInterrupt === undefined ? [] : [{ ...author, isStop: mayInterrupt === 'stop' }];
  if (unnamed.length > 0 && !interrupts) return unnamed;
  const isStop = words.includes('stop');
  const named = interruptedBy(interrupts ? change : postCommand(words));
  const units = named.map((object) => object.replace(/^service /, ''));
  return [...units.map((unit) => ({ ...author, unit, isStop })), ...unnamed];
}
