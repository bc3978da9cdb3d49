import type { TrackedFiles } from '../privileges/tracked-files';
import { certain, type Finding, type Unknown, unknown } from './finding';
import type { LocalUser } from './local-users';
import { type PamRule, type PamStack, type PamType, readPamStack } from './pam-config';
import { type PamContext, type PamResults, readPamModule } from './pam-modules';

/** The result of a stack so far. A failure is final. */
type State = 'undecided' | 'passed' | 'failed';

/** Returns the possible states after an entry, and how many entries each of them skips. */
type Step = (state: State, run: Run) => (readonly [State, number])[];

interface Run {
  readonly user: LocalUser;
  /** The first module reached that can change the result in a way that is not known. */
  doubt?: Unknown;
}

/**
 * Whether PAM admits an account. PAM cannot be asked without an attempt to log in, so this follows
 * every path through a stack: a module that is not understood may return any value.
 */
export class Pam {
  readonly #files: TrackedFiles;
  readonly #hasSssd: boolean;
  readonly #stacks = new Map<string, readonly Step[] | Unknown>();

  constructor(files: TrackedFiles, hasSssd: boolean) {
    this.#files = files;
    this.#hasSssd = hasSssd;
  }

  admits(user: LocalUser, service: string, type: PamType): Finding {
    const steps = this.#stepsOf(service, type);
    if ('cause' in steps) return steps;
    const run: Run = { user };
    const results = new Set(
      [...finalStates(steps, 'undecided', run)].map((one) => one === 'passed'),
    );
    if (results.size === 1) return certain(results.has(true));
    return (
      run.doubt ??
      unknown(`/etc/pam.d/${service}`, `a condition of the ${type} rules is not evaluated`)
    );
  }

  #stepsOf(service: string, type: PamType): readonly Step[] | Unknown {
    const key = `${service} ${type}`;
    const known = this.#stacks.get(key);
    if (known !== undefined) return known;
    const stack = readPamStack(this.#files, service, type);
    const context = { files: this.#files, hasSssd: this.#hasSssd, type };
    const steps = 'cause' in stack ? stack : stepsOf(stack, context);
    this.#stacks.set(key, steps);
    return steps;
  }
}

function stepsOf(stack: PamStack, context: PamContext): Step[] {
  return stack.map((entry): Step => {
    if ('module' in entry) {
      const module = readPamModule(entry, context);
      return (state, run) =>
        valuesOf(entry, module(run.user), run).map((value) => afterValue(entry, value, state));
    }
    const substack = stepsOf(entry, context);
    return (state, run) => [...finalStates(substack, state, run)].map((each) => [each, 0]);
  });
}

function valuesOf({ control }: PamRule, results: PamResults, run: Run): readonly string[] {
  if (!('cause' in results)) return results;
  const isOptional = [...control.values()].every((action) => /^(?:ok|ignore)$/.test(action));
  if (!isOptional) run.doubt ??= results;
  // An optional module is not expected to demand a new password.
  const named = isOptional ? [] : control.keys();
  return ['success', 'ignore', 'default', ...named];
}

function afterValue({ control }: PamRule, value: string, state: State): [State, number] {
  const action = control.get(value) ?? control.get('default') ?? 'bad';
  const accepted = value === 'success' && state !== 'failed' ? 'passed' : 'failed';
  if (action === 'ok') return [accepted, 0];
  if (action === 'done') return [accepted, Number.POSITIVE_INFINITY];
  if (action === 'bad') return ['failed', 0];
  if (action === 'die') return ['failed', Number.POSITIVE_INFINITY];
  return [state, action === 'ignore' ? 0 : Number(action)];
}

function finalStates(steps: readonly Step[], first: State, run: Run): Set<State> {
  const final = new Set<State>();
  const reached = steps.map(() => new Set<State>());
  (reached[0] ?? final).add(first);
  for (const [at, step] of steps.entries()) {
    for (const [state, skipped] of [...(reached[at] ?? [])].flatMap((each) => step(each, run))) {
      const next = at + 1 + skipped;
      const isBadJump = Number.isFinite(next) && next > steps.length;
      (reached[next] ?? final).add(isBadJump ? 'failed' : state);
    }
  }
  return final;
}
