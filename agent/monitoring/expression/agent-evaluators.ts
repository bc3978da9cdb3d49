import type { CollectorRunner } from '@/agent/collectors/runner';
import type { ExpressionFunction } from '@/common/expression/define-function';
import type { HostFacts } from '@/common/expression/host-facts';
import type { CollectorValues } from './collector-scope';
import { createEvaluator, type Evaluator, type EvaluatorDeps } from './evaluator';
import { restrictedFacts } from './restricted-facts';

export interface AgentEvaluatorsDeps
  extends Omit<EvaluatorDeps, 'host' | 'ownerHost' | 'collectors'> {
  readonly facts: HostFacts;
  /** For packs with deployed files. Default: `facts`. */
  readonly guardedFacts?: HostFacts;
  readonly runner: CollectorRunner;
}

/** Evaluators for local and remote expressions. */
export interface AgentEvaluators {
  readonly own: Evaluator;
  /** Can read the agent's data, but not the host. */
  readonly reserved: Evaluator;
  readonly collectors: CollectorValues;
  /** Replaces the pack functions available to expressions. */
  use(added: readonly ExpressionFunction[]): void;
}

export function createAgentEvaluators(deps: AgentEvaluatorsDeps): AgentEvaluators {
  const { facts, guardedFacts = facts, runner } = deps;
  const collectors: CollectorValues = {
    names: () => runner.names(),
    report: (name) => runner.status(name),
    isStarved: (name) => runner.isStarved(name),
    data: (name) => (runner.has(name) ? runner.tree(name) : undefined),
  };
  const own = createEvaluator({ ...deps, collectors, host: guardedFacts, ownerHost: facts });
  const reserved = createEvaluator({ ...deps, collectors, host: restrictedFacts(facts) });
  return {
    own,
    reserved,
    collectors,
    use(added) {
      own.use(added);
      reserved.use(added);
    },
  };
}
