/**
 * Where a step is in a pass.
 * - `new`: it has not been inspected.
 * - `inapplicable`: its condition is false on this host.
 * - `compliant`: the host needs no change.
 * - `due`: it has changes, and nothing prevents them.
 * - `fixed`: this pass has made its changes or run its commands.
 * - `held`: it is not compliant and cannot continue now. Its result has the reason.
 */
export type StepState = 'new' | 'inapplicable' | 'compliant' | 'due' | 'fixed' | 'held';

export type StepEvent = 'inspect' | 'hold' | 'apply' | 'activate' | 'retry';

const INSPECTED: readonly StepState[] = ['inapplicable', 'compliant', 'due', 'held'];

/** The states that each event can lead to. The host can change at any time, so can an inspection. */
const TRANSITIONS: Readonly<Record<StepState, Partial<Record<StepEvent, readonly StepState[]>>>> = {
  new: { inspect: INSPECTED },
  inapplicable: { inspect: INSPECTED, hold: ['held'] },
  compliant: { inspect: INSPECTED, hold: ['held'], activate: ['fixed'] },
  due: { inspect: INSPECTED, hold: ['held'], apply: ['fixed', 'compliant'] },
  fixed: { inspect: INSPECTED, hold: ['held'], activate: ['fixed'] },
  held: { inspect: INSPECTED, hold: ['held'], retry: ['due'] },
};

/** @throws {Error} for a transition that the table lacks, which is a bug in the pass */
export function requireTransition(from: StepState, event: StepEvent, to: StepState): void {
  if (TRANSITIONS[from][event]?.includes(to) !== true)
    throw new Error(`invalid step transition "${event}" from ${from} to ${to}`);
}
