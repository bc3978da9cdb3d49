import type { ContainerFacts } from './container-facts';
import type { Exit } from './container-record';

/** The assessment of one container. Without one, it is not monitored. */
export interface ContainerStatus {
  readonly state: 'ok' | 'warning' | 'critical' | 'skipped';
  /** Follows the container's name. */
  readonly text: string;
  /** It is not running, so an operator can forget it. */
  readonly isDown?: boolean;
  /** It reports an earlier crash, not the current state. */
  readonly isHeld?: boolean;
  /** Facts are missing, so an earlier problem stands. */
  readonly isPostponed?: boolean;
  /** The problem is an exit for lack of memory. */
  readonly isOom?: boolean;
}

type Verdict = (facts: ContainerFacts) => ContainerStatus | undefined;
/** A text, or the sentence around the description of the last exit. */
type Text = string | ((facts: ContainerFacts) => string) | { readonly aroundExit: AroundExit };
type AroundExit = (exit: string, facts: ContainerFacts) => string;

export const SKIPPED: ContainerStatus = { state: 'skipped', text: 'cannot be assessed now' };

const SIGNALS: Readonly<Record<number, string>> = {
  134: 'SIGABRT',
  137: 'SIGKILL',
  139: 'SIGSEGV',
  143: 'SIGTERM',
};
const DOWN = { isDown: true };
const HELD = { isHeld: true };

const ok = verdictOf('ok');
const warning = verdictOf('warning');
const critical = verdictOf('critical');
const skipped: Verdict = () => SKIPPED;
const postponed: Verdict = () => ({ ...SKIPPED, isPostponed: true });
const unmonitored: Verdict = () => undefined;

/** The first row whose facts all hold decides. docs/reference/containers.md has the same table. */
// biome-ignore format: one row per line
const DECISIONS: readonly (readonly [Partial<ContainerFacts>, Verdict])[] = [
  // Current problems
  [{ phase: 'restarting' }, warning({ aroundExit: loopText })],
  [{ phase: 'running', crashes: 'loop' }, warning({ aroundExit: loopText })],
  [{ phase: 'running', health: 'unhealthy' }, critical(withCause('is unhealthy'))],
  [{ phase: 'running', health: 'unrecovered' }, critical(withCause('is unhealthy despite restarts'))],
  [{ phase: 'running', health: 'relapsing' }, warning('is in a restart loop; it keeps becoming unhealthy')],
  [{ phase: 'dead' }, critical(withCause('is dead'), DOWN)],
  [{ phase: 'start-failed' }, critical(withCause('failed to start'), DOWN)],
  [{ phase: 'crashed', isExhausted: true }, critical({ aroundExit: exhaustedText }, DOWN)],
  [{ phase: 'crashed' }, critical({ aroundExit: (exit) => exit }, DOWN)],
  [{ phase: 'not-resumed' }, critical(afterExit('did not start again'), DOWN)],
  [{ phase: 'paused', isOverdue: true }, warning('has been paused for over 10 minutes', DOWN)],
  [{ phase: 'stopped', isOverdue: true, isExpected: true }, warning('was stopped over 10 minutes ago', DOWN)],
  [{ phase: 'created', isOverdue: true, isExpected: true }, warning('was created over 10 minutes ago, but never started', DOWN)],
  // Missing facts
  [{ phase: 'unlisted' }, postponed],
  [{ isUninspected: true, hadProblem: true }, postponed],
  // Crashes that an operator's action would hide
  [{ hasHiddenCrash: true, phase: 'removed' }, critical(afterExit('was removed'), { ...DOWN, ...HELD })],
  [{ hasHiddenCrash: true, phase: 'replaced' }, warning(afterExit('was replaced'), HELD)],
  [{ hasHiddenCrash: true, phase: 'stopped' }, warning(afterExit('was stopped'), HELD)],
  [{ hasHiddenCrash: true }, warning(afterExit('was started again'), HELD)],
  // No problem
  [{ phase: 'running', crashes: 'recent' }, skipped],
  [{ phase: 'running', health: 'starting' }, skipped],
  [{ phase: 'running' }, ok('is running')],
  [{ phase: 'paused', wasOk: true }, ok('is paused')],
  [{ phase: 'paused' }, skipped],
  [{ phase: 'stopping' }, skipped],
  [{ phase: 'stopped', hadProblem: true }, skipped],
  [{ phase: 'created', isExpected: true }, skipped],
  [{ phase: 'finished', hasFailed: true }, ok('finished with code 0')],
  [{}, unmonitored],
];

export function statusOf(facts: ContainerFacts): ContainerStatus | undefined {
  const row = DECISIONS.find(([wanted]) =>
    Object.entries(wanted).every(([key, value]) => facts[key as keyof ContainerFacts] === value),
  );
  return row?.[1](facts);
}

function verdictOf(state: ContainerStatus['state']) {
  return (text: Text, flags?: Partial<ContainerStatus>): Verdict =>
    (facts) => {
      if (typeof text === 'string') return { state, text, ...flags };
      if (typeof text === 'function') return { state, text: text(facts), ...flags };
      const cause = facts.exit?.isOom && { isOom: true };
      return { state, text: text.aroundExit(exitText(facts.exit), facts), ...flags, ...cause };
    };
}

function exitText(exit: Exit | undefined): string {
  const { code = 0, isOom } = exit ?? {};
  if (isOom) return `was OOM-killed (exit code ${code})`;
  return `exited with code ${code}${SIGNALS[code] ? ` (${SIGNALS[code]})` : ''}`;
}

function afterExit(sequel: string): Text {
  return { aroundExit: (exit) => `${exit} and ${sequel}` };
}

function withCause(text: string): Text {
  return ({ cause }) => (cause ? `${text}: ${cause}` : text);
}

function loopText(exit: string): string {
  return `is in a restart loop; it last ${exit}`;
}

function exhaustedText(exit: string, { restarts }: ContainerFacts): string {
  return `${exit} and has used up its ${restarts} restart${restarts === 1 ? '' : 's'}`;
}
