import type { KeyValues } from '@/agent/cluster/kv/key-values';
import { collectorDetail } from '@/agent/collectors/collector-detail';
import type { CollectorRunner } from '@/agent/collectors/runner';
import type { OpenCompliance } from '@/agent/compliance/open-compliance';
import type { SubmittedResult } from '@/agent/monitoring/checks/check-runner';
import type { Evaluator } from '@/agent/monitoring/expression/evaluator';
import { forgetItem } from '@/agent/monitoring/forget-item';
import { findPack } from '@/agent/packs/find-in-pack';
import type { PackTree } from '@/agent/packs/pack-tree';
import { parameterScope } from '@/agent/packs/parameter-scope';
import type { Monitoring } from '@/agent/runtime/monitoring';
import { parseGeneratorId } from '@/common/compliance/generator-id';

export interface OperationDeps {
  readonly runner: CollectorRunner;
  readonly monitoring: Monitoring;
  readonly keyValues: Pick<KeyValues, 'store'>;
  readonly packs: () => PackTree;
  /** Determines what the caller's expressions may read. */
  readonly evaluator: Pick<Evaluator, 'evaluate' | 'functions'>;
}

export type Operations = ReturnType<typeof createOperations>;
export type RuleOperations = ReturnType<typeof ruleOperations>;

/**
 * The operations of an agent, defined once. Two adapters expose them, each with its own
 * permissions: `local/` on the agent's socket and `requests/` to the server.
 * An operation throws `AppError` NOT_FOUND for an unknown name.
 */
export function createOperations({
  runner,
  monitoring,
  keyValues,
  packs,
  evaluator,
}: OperationDeps) {
  const { checks, detection, roles, compliance, generators, enforcement } = monitoring;
  return {
    reportCollectors: () => runner.reportAll(),
    collectors: () => runner.state(),
    collector: (name: string) => collectorDetail(runner, name),
    async run(name: string) {
      await runner.runNow(name);
      return collectorDetail(runner, name);
    },
    functions: () => evaluator.functions(),
    /** @param pack the pack whose parameters the expression may read */
    async evaluate(expression: string, pack?: string) {
      const scope = pack === undefined ? undefined : parameterScope(findPack(packs(), pack));
      return evaluator.evaluate(expression, scope);
    },
    checks: () => checks.reports(),
    check: (name: string) => checks.report(name),
    checkHistory: () => checks.history(),
    itemHistory: (item: string) => checks.history(item),
    forgetItem: (item: string) => forgetItem({ checks, memory: runner.memory }, item),
    explainCheck: (name: string, item?: string) => checks.explain(name, item),
    /** @throws {AppError} CONFLICT unless the check is passive */
    submitResult: (name: string, result: SubmittedResult) => checks.submitResult(name, result),
    /** @throws {AppError} CONFLICT for a passive check */
    runCheck: (name: string) => checks.run(name),
    detectors: () => detection.descriptors(),
    runDetectors: (name?: string) => detection.run(name),
    explainDetector: (name: string) => detection.explain(name),
    memberships: () => detection.memberships(),
    roles: () => roles.descriptors(),
    role: (name: string) => roles.descriptor(name),
    explainRole: (name: string) => roles.explain(name),
    kv: () => keyValues.store,
    ...ruleOperations({ ...enforcement, compliance, generators }),
  };
}

export function ruleOperations(parts: OpenCompliance) {
  const { compliance, generators, enforcer, pause } = parts;
  /** `site.generators.haproxy` names a generator, unless a rule file has that ID. */
  const generatorOf = (name = ''): string | undefined =>
    compliance.reports().some(({ id }) => id === name) ? undefined : parseGeneratorId(name);
  const filesOf = (name?: string): typeof compliance =>
    generatorOf(name) ? generators : compliance;
  return {
    compliance: () => compliance.reports(),
    complianceHistory: () => compliance.history(),
    runRules: (name: string, retried?: string) =>
      filesOf(name).run(generatorOf(name) ?? name, retried),
    planRules: (name?: string) => filesOf(name).plan(generatorOf(name) ?? name),
    enforceRules: (name: string) => compliance.enforce(name),
    fixRule: (...asked: Parameters<typeof compliance.fix>) => compliance.fix(...asked),
    fixGenerator: (...asked: Parameters<typeof generators.fix>) => generators.fix(...asked),
    generators: () => generators.reports(),
    generatorHistory: () => generators.history(),
    planGenerators: (name?: string) => generators.plan(name),
    enforceGenerator: (name: string) => generators.enforce(name),
    appliedChange: parts.appliedChange,
    /** @returns the ID of the reverting change */
    undoChange: (id: string) => enforcer.undo(id),
    /** Resumes without a reason. @returns why changes are paused now; empty if they are not */
    pauseChanges(reason: string | undefined): string {
      if (reason === undefined) {
        pause.resume();
        enforcer.resetLoops();
        parts.passes.deps.states.endBackoff();
        for (const files of [compliance, generators]) files.retry();
      } else pause.pause(reason);
      return pause.reason() ?? '';
    },
  };
}
