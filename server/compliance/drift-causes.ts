import { AppError } from '@/common/base/errors';
import { type DriftCause, type DriftCauses, hostEvents } from '@/common/compliance/drift-cause';
import type { RequestNode } from '@/server/platform/requests/request-service';
import { CHANGE_KINDS, RUN_KINDS } from '@/server/platform/timeline/change-kinds';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';
import type { createComplianceStore } from './compliance-store';

export interface DriftCausesDeps {
  readonly entries: Pick<TimelineStore, 'within'>;
  readonly ask: RequestNode;
}

/** A manual change may take effect later, such as on a service restart or in a nightly job. */
const BEFORE_MS = 3_600_000;
const ENTRIES_MAX = 50;

/** Events shortly before a rule's state changed, from the server and the node's logs. */
export function driftCauses(
  { entries, ask }: DriftCausesDeps,
  store: Pick<ReturnType<typeof createComplianceStore>, 'lookOf'>,
) {
  /** @throws {AppError} NOT_FOUND for a rule that the node does not have */
  return async (nodeId: string, rules: string, rule: string): Promise<DriftCauses> => {
    const look = await store.lookOf(nodeId, rules, rule);
    if (look === undefined) {
      throw new AppError('NOT_FOUND', `Rule ${rule} in ${rules} not found on node ${nodeId}.`);
    }
    const untilMs = look.sinceMs;
    // The state was still unchanged at the previous audit.
    const fromMs = untilMs - look.intervalMs - BEFORE_MS;
    const span = { kinds: CHANGE_KINDS, nodeIds: [nodeId], fromMs, untilMs, limit: ENTRIES_MAX };
    // Queried separately, so that a busy generator cannot crowd out a push.
    const runs = await entries.within({ ...span, kinds: RUN_KINDS });
    const known = [...(await entries.within(span)), ...runs].map(
      ({ atMs, sentence, actor }): DriftCause => {
        return { atMs, kind: 'timeline', text: sentence, actor };
      },
    );
    const { traces, note } = await tracesOf(ask, nodeId, { fromMs, untilMs });
    const causes = [...known, ...traces].sort((left, right) => right.atMs - left.atMs);
    return { fromMs, untilMs, causes, note };
  };
}

/** An offline node's logs are unavailable, but the server's data is still returned. */
async function tracesOf(
  ask: RequestNode,
  nodeId: string,
  span: { readonly fromMs: number; readonly untilMs: number },
): Promise<{ readonly traces: DriftCause[]; readonly note: string }> {
  try {
    const reported = hostEvents.safeParse(await ask(nodeId, { ask: 'traces', ...span }));
    if (reported.success)
      return { traces: reported.data.map((each) => ({ ...each, actor: '' })), note: '' };
    return {
      traces: [],
      note: 'The agent returned an invalid response.',
    };
  } catch (error) {
    if (!AppError.is(error)) throw error;
    return { traces: [], note: error.message };
  }
}
