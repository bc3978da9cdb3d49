import { changeText, objectOf } from '../../planning/change';
import type { Enforcer } from '../enforcer';
import type { JournalEntry } from '../restore/change-journal';
import {
  attempt,
  type RepeatDeps,
  repeat,
  type UndoOutcome,
  writesFiles,
} from '../restore/undo-revision';
import type { StepChange, Undone } from './lockout-store';
import type { PreviousValues } from './network-state';
import { type HostNetwork, networkKeyText } from './restore-network';

export interface UndoUnconfirmedDeps extends RepeatDeps {
  readonly enforcer: RepeatDeps['enforcer'] &
    Pick<Enforcer, 'unreverted' | 'revert' | 'markReverted'>;
  readonly network: HostNetwork;
}

/** Their commands have no reverse, but change only what the network state covers. */
const NETWORK_TYPES: readonly (string | undefined)[] = ['firewall-rule', 'route'];

interface StepUndo extends UndoOutcome {
  readonly change: StepChange;
}

/**
 * Restores the files of these changes, reverts and repeats their commands, and then restores the
 * network. It can be repeated after an interruption. Call it between passes.
 * @param changes oldest first
 * @returns each step's outcome, with the IDs of the reverting changes
 */
export async function undoUnconfirmed(
  changes: readonly StepChange[],
  deps: UndoUnconfirmedDeps,
): Promise<Undone['steps']> {
  const { enforcer } = deps;
  const undos = changes.map((change): StepUndo => ({ change, changes: [], done: [], left: [] }));
  const entries = enforcer.unreverted(changes.flatMap(({ ids }) => ids));
  const ownerOf = ({ id }: JournalEntry): StepUndo[] =>
    undos.filter(({ change }) => change.ids.includes(id)).slice(0, 1);
  const own = entries.filter(({ type }) => type !== undefined && !NETWORK_TYPES.includes(type));
  const newest = own.toReversed();
  for (const entry of [...newest.filter(writesFiles), ...newest.filter((one) => !writesFiles(one))])
    for (const undo of ownerOf(entry)) {
      const text = `restore ${objectOf(entry.change)}`;
      await attempt(undo, text, () => enforcer.revert(withReverse(entry, undo.change)));
    }
  const commands = entries.filter(({ type }) => type === undefined);
  for (const [text, entry] of new Map(commands.map((one) => [changeText(one.change), one])))
    for (const undo of ownerOf(entry))
      await attempt(undo, `${text} again`, () => repeat(entry, deps));
  const restored = await restoreNetwork(undos, deps.network);
  for (const entry of entries.filter(({ type }) => NETWORK_TYPES.includes(type)))
    if (ownerOf(entry).some((undo) => restored.includes(undo))) await enforcer.markReverted(entry);
  return byStep(undos);
}

/** A service that changed the network, such as a firewall, would do so again at the next boot. */
function withReverse(entry: JournalEntry, { affectsNetwork }: StepChange): JournalEntry {
  const { change } = entry;
  if (change.is !== 'command' || change.lockoutBack === undefined || !affectsNetwork) return entry;
  return { ...entry, change: { ...change, back: change.lockoutBack } };
}

/** @returns the steps whose network changes are all restored */
async function restoreNetwork(
  undos: readonly StepUndo[],
  network: HostNetwork,
): Promise<StepUndo[]> {
  const earliestLast = undos.map(({ change }) => change.network).toReversed();
  const previous: PreviousValues = Object.assign({}, ...earliestLast);
  const errors = Object.keys(previous).length > 0 ? await network.restore(previous) : new Map();
  return undos.filter(({ change, left }) => {
    const keys = Object.keys(change.network);
    const failed = keys.filter((key) => errors.has(key));
    left.push(
      ...failed.map((key) => `failed to restore ${networkKeyText(key)}: ${errors.get(key)}`),
    );
    return keys.length > 0 && failed.length === 0;
  });
}

/** A step may have changed the host in several passes. Its last desired state is held. */
function byStep(undos: readonly StepUndo[]): Undone['steps'] {
  const steps = new Map<string, Undone['steps'][number]>();
  for (const { change, changes, left } of undos) {
    const { network: _network, endedMs: _endedMs, starts: _starts, ...step } = change;
    const earlier = steps.get(step.key);
    steps.set(step.key, {
      ...step,
      isRequested: step.isRequested || earlier?.isRequested === true,
      affectsNetwork: step.affectsNetwork || earlier?.affectsNetwork === true,
      ids: [...(earlier?.ids ?? []), ...changes],
      left: [...new Set([...(earlier?.left ?? []), ...left])],
    });
  }
  return [...steps.values()];
}
