import type { Evaluator } from '@/agent/monitoring/expression/evaluator';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { outcome, type RuleOutcome } from './apply-rule';
import type { CompiledRule } from './compiled-rules';
import type { Enforcer } from './enforcer';
import type { FollowUps } from './follow-ups';
import { type LoadedRules, ruleContext, type WaiverOf, whyNotApplicable } from './loaded-rules';
import type { MachineView } from './machine-view';
import type { PendingCommands } from './pending-commands';
import type { RemediationSlot } from './remediation-slot';
import { runRule } from './run-rule';
import { RunView } from './run-view';

export interface RunRulesDeps {
  readonly clock: Clock;
  readonly evaluator: Pick<Evaluator, 'surroundings'>;
  readonly machine: MachineView;
  /** The file system root. */
  readonly root: string;
  readonly enforcer: Pick<Enforcer, 'make' | 'refusal' | 'ran'>;
  readonly owed: PendingCommands;
  readonly followUps: FollowUps;
  readonly turn: Pick<RemediationSlot, 'waitMs' | 'take'>;
  /** Disables enforcement, regardless of each file's mode. */
  readonly auditOnly?: boolean;
  readonly waiverOf?: WaiverOf;
}

/**
 * Audit rules run concurrently. Each read wakes a thread, and concurrent reads share the wake-up.
 */
const AUDIT_CONCURRENCY = 8;

/** Runs the rules of a file. */
export class RunRules {
  readonly #deps: RunRulesDeps;

  constructor(deps: RunRulesDeps) {
    this.#deps = deps;
  }

  /** Runs in file order, because later rules may depend on one that fails. */
  async run(loaded: LoadedRules, isStopped: () => boolean): Promise<readonly RuleOutcome[]> {
    const { rules } = loaded.compiled;
    const inapplicable = await whyNotApplicable(loaded, this.#deps.evaluator);
    if (inapplicable !== undefined) return rules.map(() => inapplicable);
    const found = await this.#keepAll(loaded, isStopped);
    const isFixed = found.some(({ state }) => state === 'fixed');
    return isStopped() || !isFixed ? found : this.#settle(loaded, found);
  }

  async #keepAll(loaded: LoadedRules, isStopped: () => boolean): Promise<RuleOutcome[]> {
    await using machine = new RunView({ ...this.#deps, looked: loaded.looked });
    const { owed, followUps, turn, enforcer } = this.#deps;
    const given = { machine, owed, followUps, turn, enforcer: forgetting(machine, enforcer) };
    const { rules, definition } = loaded.compiled;
    const isAudit = this.#deps.auditOnly === true || definition.mode === 'audit';
    const found: RuleOutcome[] = [];
    let failed: string | undefined;
    while (found.length < rules.length) {
      const some = rules.slice(found.length, found.length + (isAudit ? AUDIT_CONCURRENCY : 1));
      if (failed !== undefined || isStopped()) {
        const why =
          failed === undefined ? 'the agent is stopping' : `skipped because ${failed} failed`;
        found.push(...some.map(() => outcome('unknown', why)));
        continue;
      }
      await machine.refresh();
      const kept = await Promise.all(
        some.map((rule) => runRule(rule, { ...ruleContext(loaded, rule, this.#deps), ...given })),
      );
      const wrong = kept.findIndex(({ state }) => state === 'error');
      failed = labelOf(some[wrong]);
      found.push(...(wrong === -1 ? kept : kept.slice(0, wrong + 1)));
    }
    return found;
  }

  /** Commands that interrupt a service run once, after all rules of the file. */
  async #settle(
    loaded: LoadedRules,
    found: readonly RuleOutcome[],
  ): Promise<readonly RuleOutcome[]> {
    const settle = this.#deps.owed.settler(this.#deps.enforcer);
    const settled: RuleOutcome[] = [];
    for (const [at, rule] of loaded.compiled.rules.entries()) {
      const result = found[at] ?? outcome('unknown');
      const { author } = ruleContext(loaded, rule, this.#deps);
      if (result.state !== 'fixed' || !this.#deps.owed.has(author)) {
        settled.push(result);
        continue;
      }
      const changes = [...result.changes];
      const reason = await settle({ rule: author, version: rule.version }, changes).catch(sentence);
      settled.push({ ...result, changes, reason, state: reason === '' ? 'fixed' : 'error' });
    }
    return settled;
  }
}

/** Releases handles and cached reads before each change. */
function forgetting(machine: RunView, enforcer: RunRulesDeps['enforcer']) {
  const make: Enforcer['make'] = async (...change) => {
    await machine.forget();
    return enforcer.make(...change);
  };
  return { make, refusal: enforcer.refusal.bind(enforcer), ran: enforcer.ran.bind(enforcer) };
}

function labelOf(rule: CompiledRule | undefined): string | undefined {
  return rule?.definition.title ?? rule?.definition.name;
}

function sentence(error: unknown): string {
  if (AppError.is(error)) return error.message;
  throw error;
}
