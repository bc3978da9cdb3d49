import { AppError } from '@/common/errors';
import { FUNCTIONS, type FunctionDoc } from '@/common/expression/function-table';
import type { WithDraft } from '../agent-deps';
import type { AgentEvaluators } from '../expression/agent-evaluators';
import type { Membership } from '../gossip/membership';
import type { KeyValues } from '../kv/key-values';
import type { CollectorDetail } from '../local-api/local-api';
import type { Monitoring } from '../monitoring';
import { findPack } from '../packs/find-in-pack';
import type { PackTree } from '../packs/pack-tree';
import { parameterScope } from '../packs/parameter-scope';
import { explainDraft } from '../preview/explain-draft';
import { previewPacks } from '../preview/preview-packs';
import { recordPack } from '../replay/record-pack';
import type { SampleStore } from '../store/sample-store';
import { membersSeenBy } from '../telling/membership-documents';
import { machineTraces } from '../traces/machine-traces';
import type { Answerers } from './answer-questions';
import { completePath } from './complete-path';
import { kvAnswerers } from './kv-answerers';
import { ruleAnswerers } from './rule-answerers';
import { toldSamples } from './told-samples';

const THIS_MACHINE = { root: '/', architecture: process.arch };

export interface CreateAnswerersDeps {
  readonly evaluators: Pick<AgentEvaluators, 'reserved' | 'collectors'>;
  readonly packs: () => PackTree;
  readonly monitoring: Monitoring;
  readonly store?: SampleStore | undefined;
  readonly keyValues: Pick<KeyValues, 'zone' | 'store'>;
  readonly runCollector: (name: string) => Promise<CollectorDetail>;
  /** Only where packs come from a server. */
  readonly withDraft?: WithDraft | undefined;
  /** `undefined` while it does not gossip. */
  readonly membership?: (() => Membership | undefined) | undefined;
}

/** What the parts of an agent answer; see `AgentQuestion` for each. */
export function createAnswerers(deps: CreateAnswerersDeps): Answerers {
  const { evaluators, packs, runCollector } = deps;
  const { checks, detection, roles } = deps.monitoring;
  const packOf = (name: string) => (name === '' ? undefined : findPack(packs(), name));
  const withDraft: WithDraft = (asked, use) => {
    if (deps.withDraft === undefined) throw new AppError('CONFLICT', 'No server gives it packs.');
    return deps.withDraft(asked, use);
  };
  return {
    evaluate({ expression, pack }) {
      const found = packOf(pack);
      return evaluators.reserved.evaluate(expression, found && parameterScope(found));
    },
    complete({ text, pack }) {
      const names = packOf(pack)?.parameters.map(({ name }) => name) ?? [];
      return completePath(text, evaluators.collectors, names);
    },
    samples: (query) => toldSamples(deps.store, query),
    presence: () => true,
    'preview-packs': (asked) => {
      const around = { ...deps.monitoring.planning(), evaluator: evaluators.reserved };
      return withDraft(asked, (draft) =>
        previewPacks(asked.changes, draft, { ...around, present: packs() }),
      );
    },
    'explain-draft': ({ path, ...asked }) => {
      const change = asked.changes.find((each) => each.path === path);
      if (change === undefined) throw new AppError('NOT_FOUND', `The draft has no file ${path}.`);
      const around = { evaluator: evaluators.reserved, checks: () => checks.reports() };
      return withDraft(asked, (draft) => explainDraft(change, draft, around));
    },
    'record-pack': ({ pack }) => {
      const { language } = evaluators.reserved;
      const around = { language, collectors: evaluators.collectors };
      return recordPack(findPack(packs(), pack), {
        ...around,
        memberships: detection.memberships(),
      });
    },
    members: () => membersSeenBy(gossiping(deps.membership?.())),
    functions: () => addedFunctions(evaluators.reserved.functions()),
    'explain-check': ({ check }) => checks.explain(check),
    'run-check': ({ check }) => checks.run(check),
    'tell-check': ({ check, state, output }) => checks.tell(check, { state, output }),
    'run-collector': ({ collector }) => runCollector(collector),
    'explain-detector': ({ detector }) => detection.explain(detector),
    ...ruleAnswerers(deps.monitoring, deps.monitoring.enforcement),
    ...kvAnswerers(deps.keyValues),
    traces: ({ fromMs, untilMs }) => machineTraces(THIS_MACHINE, fromMs, untilMs),
    'explain-role': async ({ role }) => (await roles.explain(role)).healthyIf,
  };
}

function gossiping(membership: Membership | undefined): Membership {
  if (membership !== undefined) return membership;
  throw new AppError(
    'CONFLICT',
    'This agent does not gossip: its agent.yaml says gossip.enabled: no, or it has no zone key.',
  );
}

/** Those that come with the language are known to whoever asks. */
function addedFunctions(all: readonly FunctionDoc[]): FunctionDoc[] {
  const known = new Set(FUNCTIONS.map(({ name }) => name));
  return all.filter(({ name }) => !known.has(name));
}
