import type { CheckProblem } from '@/common/base/check-counts';
import type { Clock } from '@/common/base/clock';
import type { CheckFilter, CheckGrouping, CheckQuery } from '@/common/monitoring/check-query';
import type { CheckSpan } from '@/common/monitoring/check-span';
import { checkDescriptor } from '@/common/monitoring/check-status';
import type {
  CheckDetail,
  CheckGroupRow,
  CheckPage,
  CheckTotals,
  NodeCheckRow,
  VitalState,
} from '@/common/monitoring/check-view';
import type { Bus } from '@/server/platform/live/bus';
import { changedNodes } from '@/server/platform/live/changed-nodes';
import type { RequestNode } from '@/server/platform/requests/request-service';
import type { HistoryQuery } from './check-history-queries';
import { checkRequests } from './check-requests';
import type { CheckStore } from './check-store';

export interface CheckServiceDeps {
  readonly checks: CheckStore;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly ask: RequestNode;
}

/** The period shown in a status history bar. */
const SPANS_MS = 24 * 3_600_000;

export const EVERYTHING: CheckFilter = { group: '', query: '', silent: 'any', all: false };

export function createCheckService(deps: CheckServiceDeps) {
  return { ...checkReads(deps), ...checkRequests(deps), watch: changedNodes(deps, 'checks') };
}

function checkReads({ checks, clock }: CheckServiceDeps) {
  return {
    vitals: (): Promise<VitalState[]> => checks.vitals(),

    list: (query: CheckQuery): Promise<CheckPage> => checks.page(query, clock.wallMs()),

    groups: (by: CheckGrouping, filter: CheckFilter): Promise<CheckGroupRow[]> =>
      checks.groups(by, filter, clock.wallMs()),

    /** Fleet-wide totals for the navigation. */
    counts: (): Promise<CheckTotals> => checks.counts(EVERYTHING, clock.wallMs()),

    problems: (): Promise<CheckProblem[]> => checks.problems(clock.wallMs()),

    /** A check across the fleet or on one node. The result is empty for an unknown check. */
    async get(check: string, nodeId: string | undefined): Promise<CheckDetail> {
      const [totals, reported] = await Promise.all([
        checks.counts({ ...EVERYTHING, check }, clock.wallMs()),
        checks.definitions(check, nodeId),
      ]);
      return { check, ...totals, ...reported };
    },

    async onNode(nodeId: string): Promise<NodeCheckRow[]> {
      const [rows, notes] = await Promise.all([checks.ofNode(nodeId), checks.notesOf(nodeId)]);
      const spans = await checks.observedSpans(rows, clock.wallMs() - SPANS_MS);
      return rows.map((row, index) => {
        const note = notes.get(row.check);
        const type = checkDescriptor.shape.way.safeParse(note?.way).data ?? null;
        const reported = {
          summary: note?.summary ?? '',
          way: type,
          intervalMs: note?.intervalMs ?? null,
        };
        return { ...row, ...reported, spans: spans[index] ?? [] };
      });
    },

    logHints: checks.logHints,

    history: (query: HistoryQuery) => checks.history(query),

    /** A check's spans in node order; empty for nodes without it. */
    async spans(check: string, nodeIds: readonly string[]): Promise<(readonly CheckSpan[])[]> {
      const rows = await checks.onNodes(check, nodeIds);
      const spans = await checks.observedSpans(rows, clock.wallMs() - SPANS_MS);
      const byNode = new Map(rows.map((row, index) => [row.nodeId, spans[index] ?? []]));
      return nodeIds.map((nodeId) => byNode.get(nodeId) ?? []);
    },
  };
}
