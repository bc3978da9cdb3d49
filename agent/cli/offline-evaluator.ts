import { standaloneClusterFacts } from '@/agent/monitoring/expression/cluster-facts';
import { createEvaluator, type Evaluator } from '@/agent/monitoring/expression/evaluator';
import { createMachineFacts } from '@/agent/monitoring/expression/machine-facts';
import { restrictedFacts } from '@/agent/monitoring/expression/restricted-facts';
import type { ExpressionFunction } from '@/common/expression/define-function';
import { systemClock } from '@/common/node/system-clock';
import { systemRandom } from '@/common/node/system-random';

/** An evaluator that needs no agent. It has no collectors, groups or access to the host. */
export function offlineEvaluator(added: readonly ExpressionFunction[] = []): Evaluator {
  const cluster = standaloneClusterFacts(
    { static: () => [], detected: () => [], all: () => [] },
    () => false,
  );
  const evaluator = createEvaluator({
    clock: systemClock,
    random: systemRandom(),
    host: restrictedFacts(createMachineFacts({ cluster, environment: {} })),
    collectors: { names: () => [], report: () => undefined, data: () => undefined },
    configuration: () => ({}),
  });
  evaluator.use(added);
  return evaluator;
}
