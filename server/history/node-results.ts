import {
  RULE_STATUSES,
  type RuleStatusName,
  WAIVABLE_STATES,
  type Waiver,
} from '@/common/compliance/compliance-view';
import type { EvidenceResult } from '@/common/compliance/evidence';

/** A rule's state as its node reported it. */
export interface ReportedResult extends Omit<EvidenceResult, 'status' | 'waiverId'> {
  readonly state: string;
}

/** A node and its reported rules at one time. */
export interface NodeResults {
  readonly id: string;
  readonly name: string;
  readonly admission: string;
  readonly groups: readonly string[];
  /** Whether it had reported within `RESULTS_VALID_MS`. */
  readonly hasReported: boolean;
  readonly lastReportMs: number | null;
  readonly results: readonly ReportedResult[];
}

export function waiversOn({ id, groups }: NodeResults, waivers: readonly Waiver[]): Waiver[] {
  return waivers.filter(
    ({ nodeId, group }) => ['', id].includes(nodeId) && (group === '' || groups.includes(group)),
  );
}

/** Applies staleness and waivers as `RULE_STATUS_SQL` does. Only admitted nodes have results. */
export function evaluateResults(node: NodeResults, waivers: readonly Waiver[]): EvidenceResult[] {
  if (node.admission !== 'active') return [];
  const own = waiversOn(node, waivers);
  return node.results.map(({ state, ...result }) => {
    const waiver = own.find(
      ({ rules, rule }) => rules === result.rules && ['', result.rule].includes(rule),
    );
    const status = statusOf(state, node.hasReported, waiver !== undefined);
    const outdated = status === 'no-report' && { sinceMs: null, evidence: null };
    return { ...result, ...outdated, status, waiverId: waiver?.id ?? null };
  });
}

function statusOf(state: string, hasReported: boolean, isWaived: boolean): RuleStatusName {
  if (state === 'not-eligible') return state;
  if (!hasReported) return 'no-report';
  if (isWaived && WAIVABLE_STATES.some((one) => one === state)) return 'waived';
  return RULE_STATUSES.find((one) => one === state) ?? 'unknown';
}
