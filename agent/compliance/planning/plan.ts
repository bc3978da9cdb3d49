import { grouped } from '@/common/base/grouped';
import { falseConditionReason } from '@/common/expression/condition-reason';
import { Missing } from '@/common/expression/values';
import type { OtherClaims } from '../definitions/claims';
import type { LoadedRules } from '../definitions/loaded-rules';
import {
  holds,
  type ResolvedRule,
  resolveRule,
  type Unresolved,
} from '../definitions/resolve-rule';
import { secretValues, withoutSecrets } from '../definitions/rule-secrets';
import type { MachineView } from '../inspection/machine-view';
import { RunView } from '../inspection/run-view';
import { interruptionsOf } from '../safeguards/interruption';
import { Declarations } from './declarations';
import type { FilePlace } from './file-order';
import type { PassDeps } from './pass-deps';
import { isEnforcing } from './related-files';
import { failureText, outcome } from './rule-outcome';
import { Step, type StepRequest } from './step';

export interface PlanRequest {
  readonly files: readonly LoadedRules[];
  /** All files of the host, whose rules these must not contradict. */
  readonly all: readonly LoadedRules[];
  readonly order: ReadonlyMap<string, FilePlace>;
  /** Shows the overrides of compliant rules too, which only matter after the removal. */
  readonly isPreview?: boolean;
  /** The key of the file that an operator launched. */
  readonly launched?: string | undefined;
  /** The only rule to run, which is then enforced. */
  readonly fixed?: string | undefined;
}

/** Each read wakes a thread, and concurrent reads share the wake-up. */
const INSPECTION_CONCURRENCY = 8;

/** The steps of a pass, in order, and the view of the host through which they are inspected. */
export class Plan implements AsyncDisposable {
  readonly deps: PassDeps;
  readonly order: PlanRequest['order'];
  steps: readonly Step[];
  readonly #declarations: Declarations;
  readonly #isPreview: boolean;
  readonly #views = new Map<LoadedRules, RunView>();
  /** The steps that the pass has reached. */
  readonly #reached = new Set<Step>();
  /** The steps that were inspected since the host last changed. */
  readonly #current = new Set<Step>();
  /** The due steps that interrupt only services which are already failing. */
  readonly #harmless = new Set<Step>();
  readonly #conditions = new Map<LoadedRules, Promise<Unresolved | undefined>>();

  constructor(
    { files, all, order, launched, fixed, isPreview = false }: PlanRequest,
    deps: PassDeps,
  ) {
    this.deps = deps;
    this.order = order;
    const keys = [...order.keys()];
    const manual: StepRequest = fixed === undefined ? 'launch' : 'fix';
    this.steps = files
      .toSorted((a, b) => keys.indexOf(a.key) - keys.indexOf(b.key))
      .flatMap((file) =>
        file.compiled.rules
          .filter(({ definition: { name } }) => name === (fixed ?? name))
          .map((rule) => new Step(file, rule, file.key === launched ? manual : 'schedule', deps)),
      );
    const { steps } = this;
    this.#isPreview = isPreview;
    this.#declarations = new Declarations(
      steps,
      () => this.#resolveOthers(steps, all),
      deps.restriction?.view(deps.machine) ?? deps.machine,
    );
  }

  /** Determines the desired state of each step, without inspecting the host. */
  async resolve(): Promise<void> {
    await Promise.all(
      this.steps.map(async (step) => step.setResolution(await this.#resolve(step))),
    );
  }

  /** Resolves all steps before it inspects any, so that they see the same cluster data. */
  async inspect(): Promise<void> {
    const { steps } = this;
    await this.resolve();
    for (let at = 0; at < steps.length; at += INSPECTION_CONCURRENCY) {
      for (const view of this.#views.values()) await view.refresh();
      const some = steps.slice(at, at + INSPECTION_CONCURRENCY);
      const inspections = [...grouped(some, (step) => this.viewOf(step))].flatMap(([view, own]) => {
        const shared = view.forBatch();
        return own.map((step) => this.#inspectStep(step, shared));
      });
      await Promise.all(inspections);
    }
  }

  /** Inspects a step again. One that shares a command keeps the values that its partners saw. */
  async refresh(step: Step): Promise<void> {
    const found = await this.#resolve(step);
    const hasPartner = this.steps.some((other) => other.isOpen && step.sharesCommand(other));
    if (!hasPartner || step.resolved === undefined || 'result' in found) step.setResolution(found);
    await this.#inspectStep(step, this.viewOf(step));
  }

  /** Inspects a step with the same desired state. It keeps its state unless it has become due. */
  recheck(step: Step): Promise<void> {
    return this.#inspectStep(step, this.viewOf(step), true);
  }

  /** Inspects a held step again. It keeps its state unless it now complies. */
  confirm(step: Step): Promise<void> {
    return step.inspect(this.viewOf(step), 'compliant');
  }

  reach(step: Step): void {
    this.#reached.add(step);
  }

  hasReached(step: Step): boolean {
    return this.#reached.has(step);
  }

  interruptsOnlyFailing(step: Step): boolean {
    return this.#harmless.has(step);
  }

  /** Whether the host has changed since the step's inspection. */
  isStale(step: Step): boolean {
    return !this.#current.has(step);
  }

  /** Call before the host changes. A file that has begun stays applicable. */
  async invalidate(): Promise<void> {
    this.#current.clear();
    for (const file of this.#conditions.keys()) {
      const hasBegun = this.steps.some((step) => step.file === file && this.hasReached(step));
      if (!hasBegun) this.#conditions.delete(file);
    }
    await this[Symbol.asyncDispose]();
  }

  /** The text of a failed change. A validator or a service may quote a file with a secret. */
  failureText(error: unknown): string {
    return withoutSecrets(
      failureText(error),
      this.steps.flatMap(({ file }) => secretValues(file.pack)),
    );
  }

  viewOf({ file }: Step): RunView {
    const reservedPaths = (): string[] =>
      this.steps
        .filter((step) => step.isEnforced || step.file === file)
        .flatMap((step) => step.reservedPaths);
    const isManaged = (path: string): Promise<boolean> => this.#declarations.isManaged(path, file);
    const otherClaims = (): Promise<OtherClaims> => this.#declarations.claimsFor(file);
    const view =
      this.#views.get(file) ??
      new RunView({ ...this.deps, looked: file.looked, reservedPaths, isManaged, otherClaims });
    this.#views.set(file, view);
    return view;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const view of this.#views.values()) await view.forget();
  }

  /** Only a step that would change the host is compared with the other rules. */
  async #inspectStep(step: Step, machine: MachineView, isRecheck = false): Promise<void> {
    this.#current.add(step);
    await step.inspect(machine, isRecheck ? 'due' : undefined);
    const isSettled = isRecheck ? !step.isDue : step.isCompliant && !this.#isPreview;
    if (isSettled || step.resolved === undefined) return;
    const overridden = await this.#declarations.overrideOf(step);
    if (overridden !== undefined) {
      step.setResolution(overridden);
      await step.inspect(machine);
    }
    const asked = this.deps.restriction?.view(machine) ?? machine;
    if (
      step.planned.length > 0 &&
      step.setConflicts(await this.#declarations.conflictsOf(step, asked))
    )
      await step.inspect(machine);
    await this.#inspectInterrupted(step);
  }

  async #inspectInterrupted(step: Step): Promise<void> {
    const interruptions = step.isDue ? interruptionsOf(step) : [];
    const failing = await Promise.all(interruptions.map((one) => this.deps.drain?.isFailing(one)));
    if (failing.length > 0 && failing.every(Boolean)) this.#harmless.add(step);
    else this.#harmless.delete(step);
  }

  /** The enforced steps of the host that are not in this plan. */
  async #resolveOthers(own: readonly Step[], all: readonly LoadedRules[]): Promise<Step[]> {
    const keys = new Set(own.map(({ key }) => key));
    const others = all
      .filter(isEnforcing)
      .flatMap((file) =>
        file.compiled.rules.map((rule) => new Step(file, rule, 'schedule', this.deps)),
      )
      .filter(({ key, isEnforced }) => isEnforced && !keys.has(key));
    await Promise.all(others.map(async (step) => step.setResolution(await this.#resolve(step))));
    return others;
  }

  async #resolve(step: Step): Promise<ResolvedRule | Unresolved> {
    const { file, rule, secrets } = step;
    const condition = this.#conditions.get(file) ?? this.#whyNotApplicable(file);
    this.#conditions.set(file, condition);
    const { parameters } = file;
    const found =
      (await condition) ??
      (await resolveRule(rule, {
        secrets,
        surroundings: (roots) => this.deps.evaluator.surroundings({ ...roots, parameters }),
      }));
    return this.deps.restriction?.withoutSecrets(step) ?? found;
  }

  async #whyNotApplicable(file: LoadedRules): Promise<Unresolved | undefined> {
    const { compiled, parameters, isLaunched, key } = file;
    try {
      const around = this.deps.evaluator.surroundings({ parameters });
      const found = isLaunched || (await holds(compiled.condition, around));
      if (found instanceof Missing) return { result: outcome('unknown', found.reason) };
      if (!found)
        return {
          result: outcome('not-eligible', await falseConditionReason(compiled.condition, around)),
        };
    } catch (error) {
      return { result: outcome('error', failureText(error)) };
    }
    const error = this.order.get(key)?.error;
    return error === undefined ? undefined : { result: outcome('error', error) };
  }
}
