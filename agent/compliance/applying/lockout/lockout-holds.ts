import type { Hold } from '../../planning/rule-outcome';
import type { ChangeAuthor } from '../../safeguards/remediation-loops';
import type { LockoutStore, StepChange, Undone } from './lockout-store';

type UndoneStep = Undone['steps'][number];

const LEFT_SHOWN = 3;

/** Keeps undone changes from being applied again, until something is different. */
export class LockoutHolds {
  readonly #store: LockoutStore;

  constructor(store: LockoutStore) {
    this.#store = store;
  }

  /** Why a rule may not change the host. */
  refusal({ rule, version }: ChangeAuthor): Hold | undefined {
    for (const undone of this.#store.state.undone) {
      // The next list of members may be the one that works.
      const step = undone.steps.find(
        (one) => one.rule === rule && (one.isRequested || one.version === version),
      );
      if (step === undefined || isReleased(undone, step)) continue;
      const code = undone.verdict === 'cause' ? 'failed' : 'pending';
      return { code, reason: undoneText(undone, step) };
    }
    return undefined;
  }

  /** @returns whether any hold has ended */
  release(isEnded: (undone: Undone) => boolean): boolean {
    const { state } = this.#store;
    const { length } = state.undone;
    state.undone = state.undone.filter((undone) => !isEnded(undone));
    this.#store.save();
    return state.undone.length < length;
  }

  /** An operator has asked for a rule file or generator. What was undone with it is released too. */
  releaseFile(file: string): void {
    this.release(({ steps }) => steps.some(({ key }) => key.startsWith(`${file}: `)));
  }

  /** Ends the holds that waited for the server, and remembers that their rules had a second chance. */
  releaseAfterOutage(): boolean {
    const { state } = this.#store;
    const steps = state.undone.flatMap(({ verdict, steps }) => (verdict === 'outage' ? steps : []));
    state.repeated = [...new Set([...state.repeated, ...steps.map(attemptKey)])];
    return this.release(({ verdict }) => verdict === 'outage');
  }

  /**
   * Whether the server was lost after the same changes before. A network that recovers slowly
   * would otherwise be cut again and again.
   */
  isRepeated({ steps }: Undone): boolean {
    return steps.some((step) => this.#store.state.repeated.includes(attemptKey(step)));
  }

  confirm(changes: readonly StepChange[]): void {
    const { state } = this.#store;
    state.repeated = state.repeated.filter(
      (key) => !changes.some((change) => key.startsWith(`${change.key}\n`)),
    );
  }
}

/** A load balancer must follow its backends while the server is down. */
function isReleased({ verdict }: Undone, { listsMembers, affectsNetwork }: UndoneStep): boolean {
  return verdict === 'outage' && listsMembers && !affectsNetwork;
}

function attemptKey({ key, packMark }: UndoneStep): string {
  return `${key}\n${packMark}`;
}

/** The status of an undone step. Its start must stand alone, because summaries cut the rest. */
export function undoneText({ verdict, error }: Undone, { key, left }: UndoneStep): string {
  const what = left.length === 0 ? 'undone' : 'partly undone';
  const file = key.split(': ', 1).join();
  const more = left.length > LEFT_SHOWN ? [`and ${left.length - LEFT_SHOWN} more`] : [];
  const next = {
    verifying: '',
    outage:
      'the connection did not return, so the change is applied again when the server is reachable',
    cause: `deploy a correction, or run "opsbro compliance launch ${file}" to try again`,
  }[verdict];
  const why =
    verdict === 'cause'
      ? 'the change cut this host off from the server'
      : 'this host lost the server after the change';
  return [`${what}, because ${why} (${error})`, next, ...left.slice(0, LEFT_SHOWN), ...more]
    .filter(Boolean)
    .join('; ');
}
