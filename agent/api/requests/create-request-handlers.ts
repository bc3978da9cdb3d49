import type { Membership } from '@/agent/cluster/gossip/membership';
import type { Host } from '@/agent/collectors/host';
import type { SampleStore } from '@/agent/metrics/sample-store';
import type { AgentEvaluators } from '@/agent/monitoring/expression/agent-evaluators';
import { runProbeBatch } from '@/agent/monitoring/probes/run-probe';
import { findPack } from '@/agent/packs/find-in-pack';
import type { PackTree } from '@/agent/packs/pack-tree';
import { hostEvents } from '@/agent/platform/host-events/host-events';
import { explainDraft } from '@/agent/preview/explain-draft';
import { previewPacks } from '@/agent/preview/preview-packs';
import { recordPack } from '@/agent/replay/record-pack';
import { membersSeenBy } from '@/agent/reporting/membership-documents';
import type { WithDraft } from '@/agent/runtime/agent-deps';
import type { Monitoring } from '@/agent/runtime/monitoring';
import { AppError } from '@/common/base/errors';
import { FUNCTIONS, type FunctionDoc } from '@/common/expression/function-table';
import type { CheckReport } from '@/common/monitoring/check-report';
import { toOutstandingReport } from '@/common/packs/node-convergence';
import type { PackPreview } from '@/common/packs/pack-preview';
import type { PackDraft } from '@/common/packs/pack-revision';
import type { Operations } from '../operations';
import { completePath } from './complete-path';
import { kvHandlers } from './kv-handlers';
import type { RequestHandlers } from './request-dispatcher';
import { ruleHandlers } from './rule-handlers';
import { storedChunks } from './stored-chunks';

const THIS_MACHINE = { root: '/', architecture: process.arch };

export interface CreateRequestHandlersDeps {
  readonly evaluators: Pick<AgentEvaluators, 'own' | 'reserved' | 'collectors'>;
  /** The node's ID and names. */
  readonly names?: () => readonly string[];
  readonly packs: () => PackTree;
  readonly monitoring: Monitoring;
  readonly store?: SampleStore | undefined;
  readonly zone: () => string;
  readonly host?: Host;
  /** With the restricted evaluator. */
  readonly operations: Operations;
  /** Set only if packs come from a server. */
  readonly withDraft?: WithDraft | undefined;
  /** `undefined` while it does not gossip. */
  readonly membership?: (() => Membership | undefined) | undefined;
}

/** Maps the server's requests to operations. The server can reach only those listed here. */
export function createRequestHandlers(deps: CreateRequestHandlersDeps): RequestHandlers {
  const { evaluators, packs, operations } = deps;
  const packOf = (name: string) => (name === '' ? undefined : findPack(packs(), name));
  const withDraft: WithDraft = (asked, use) => {
    if (deps.withDraft === undefined)
      throw new AppError('CONFLICT', 'This agent receives no packs from a server.');
    return deps.withDraft(asked, use);
  };
  const preview = (asked: PackDraft, isRestricted: boolean): Promise<PackPreview> => {
    const around = { ...deps.monitoring.planning(), evaluator: evaluators.reserved };
    return withDraft(asked, (draft) =>
      previewPacks(asked.changes, draft, {
        ...around,
        present: packs(),
        host: deps.host,
        ownEvaluator: evaluators.own,
        isRestricted,
      }),
    );
  };
  return {
    evaluate: ({ expression, pack }) => operations.evaluate(expression, pack || undefined),
    complete({ text, pack }) {
      const names = packOf(pack)?.parameters.map(({ name }) => name) ?? [];
      return completePath(text, evaluators.collectors, names);
    },
    samples: (query) => storedChunks(deps.store, query),
    presence: () => true,
    // A server that may deploy probe targets in packs may also request probes.
    probe: ({ probes }) => {
      const { host } = deps;
      if (host === undefined || deps.withDraft === undefined)
        throw new AppError('FORBIDDEN', 'This agent accepts no monitors from a server.');
      return runProbeBatch(probes, host);
    },
    async 'poll-device'({ target, device }) {
      if (deps.withDraft === undefined)
        throw new AppError('FORBIDDEN', 'This agent accepts no devices from a server.');
      const polling = { packs: packs().packs, evaluator: evaluators.reserved };
      if (device === undefined) {
        const { pollForOlderServer } = await import('@/agent/monitoring/devices/legacy-poll');
        return pollForOlderServer(target, polling);
      }
      const { pollDevice } = await import('@/agent/monitoring/devices/poll-device');
      return pollDevice(target, { ...polling, device });
    },
    'preview-packs': (asked) => preview(asked, false),
    'preview-restricted': (asked) => preview(asked, true),
    'pack-impact': async (asked) => {
      const { draftImpact } = await import('@/agent/preview/draft-impact');
      const node = { groups: deps.monitoring.planning().groups, names: deps.names?.() ?? [] };
      return withDraft(asked, (draft) =>
        draftImpact(asked.changes, draft, { ...node, evaluators, present: packs() }),
      );
    },
    'explain-draft': ({ path, ...asked }) => {
      const change = asked.changes.find((each) => each.path === path);
      if (change === undefined) throw new AppError('NOT_FOUND', `The draft has no file ${path}.`);
      const around = { evaluator: evaluators.reserved, checks: operations.checks };
      return withDraft(asked, (draft) => explainDraft(change, draft, around));
    },
    'record-pack': ({ pack }) => {
      const { language } = evaluators.reserved;
      const around = { language, collectors: evaluators.collectors };
      return recordPack(findPack(packs(), pack), {
        ...around,
        memberships: operations.memberships(),
      });
    },
    members: () => membersSeenBy(gossiping(deps.membership?.())),
    functions: () => addedFunctions(operations.functions()),
    'explain-check': async ({ check, item }) => {
      const { report, parts } = await operations.explainCheck(check, item);
      return { report: withoutItems(report), parts };
    },
    'run-check': async ({ check }) => withoutItems(await operations.runCheck(check)),
    'forget-item': ({ item }) => operations.forgetItem(item),
    'tell-check': ({ check, state, output }) => operations.submitResult(check, { state, output }),
    'report-collectors': () => operations.reportCollectors(),
    'run-collector': ({ collector }) => operations.run(collector),
    'explain-detector': ({ detector }) => operations.explainDetector(detector),
    ...ruleHandlers(operations),
    'recheck-rules': async () => {
      await deps.monitoring.enforcement.passes.recheck();
      return toOutstandingReport(deps.monitoring.outstanding());
    },
    ...kvHandlers(operations.kv, deps.zone),
    traces: ({ fromMs, untilMs }) => hostEvents(THIS_MACHINE, fromMs, untilMs),
    'explain-role': async ({ role }) => (await operations.explainRole(role)).healthyIf,
  };
}

function gossiping(membership: Membership | undefined): Membership {
  if (membership !== undefined) return membership;
  throw new AppError(
    'CONFLICT',
    'Gossip is disabled on this agent: gossip.enabled is off in agent.yaml, or it has no zone key.',
  );
}

/** The caller already knows the built-in functions. */
function addedFunctions(all: readonly FunctionDoc[]): FunctionDoc[] {
  const known = new Set(FUNCTIONS.map(({ name }) => name));
  return all.filter(({ name }) => !known.has(name));
}

/** Items reach the server in reports, and could exceed the size of a response. */
function withoutItems({ items: _items, ...report }: CheckReport): CheckReport {
  return report;
}
