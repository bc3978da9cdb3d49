import {
  NO_RULES,
  RULE_STATUSES,
  type RuleStatusName,
  scoreOf,
  scorePercent,
  waiverScope,
} from '../compliance-view';
import type { Evidence, EvidenceNode } from '../evidence';

/** The words that every format uses for a result. */
const RESULTS = {
  error: 'error',
  drifted: 'failing',
  unknown: 'unknown',
  'no-report': 'no-report',
  waived: 'waived',
  fixed: 'fixed',
  pending: 'not-run',
  compliant: 'compliant',
  'not-eligible': 'not-applicable',
} as const satisfies Record<RuleStatusName, string>;

export type ResultWord = (typeof RESULTS)[RuleStatusName];

export const MISSING_TEXTS: Readonly<Record<NonNullable<EvidenceNode['missing']>, string>> = {
  'not-reporting': 'The server had no report from the previous 15 minutes.',
  quarantined: 'The node was quarantined, so its reports were not accepted.',
  'no-results': 'No rule results are recorded for this node.',
};

export interface ReportResult {
  readonly node: string;
  readonly nodeId: string;
  readonly ruleFile: string;
  readonly rule: string;
  readonly title: string;
  readonly result: ResultWord;
  readonly since: string | null;
  readonly evidence: string | null;
  readonly waiverId: string | null;
}

export interface ReportWaiver {
  readonly id: string;
  readonly ruleFile: string;
  /** Empty for all rules of the file. */
  readonly rule: string;
  readonly title: string;
  readonly scope: string;
  readonly reason: string;
  readonly owner: string;
  readonly createdBy: string;
  readonly created: string;
  readonly expires: string;
}

export interface ReportNode {
  readonly node: string;
  readonly nodeId: string;
  readonly lastReport: string | null;
  readonly missing: EvidenceNode['missing'];
}

/** The exported document. Times are ISO 8601 in UTC. */
export interface EvidenceReport {
  readonly asOf: string;
  readonly created: string;
  readonly group: string | null;
  readonly score: {
    readonly percent: number | null;
    readonly passed: number;
    readonly counted: number;
  };
  readonly counts: Readonly<Record<string, number>>;
  readonly nodes: readonly ReportNode[];
  readonly waivers: readonly ReportWaiver[];
  readonly results: readonly ReportResult[];
}

export function evidenceReport({
  atMs,
  createdMs,
  group,
  nodes,
  waivers,
}: Evidence): EvidenceReport {
  const counts = { ...NO_RULES };
  for (const { results } of nodes) for (const { status } of results) counts[status] += 1;
  const score = scoreOf(counts);
  return {
    asOf: isoOf(atMs),
    created: isoOf(createdMs),
    group: group || null,
    score: { percent: scorePercent(score), passed: score.kept, counted: score.counted },
    counts: Object.fromEntries(RULE_STATUSES.map((status) => [RESULTS[status], counts[status]])),
    nodes: nodes.map(({ id, name, lastReportMs, missing }) => ({
      node: name,
      nodeId: id,
      lastReport: lastReportMs === null ? null : isoOf(lastReportMs),
      missing,
    })),
    waivers: waivers.map(
      ({ id, rules, rule, title = rule, reason, owner, createdBy, ...waiver }) => ({
        ...{
          id,
          ruleFile: rules,
          rule,
          title,
          scope: waiverScope(waiver),
          reason,
          owner,
          createdBy,
        },
        created: isoOf(waiver.createdMs),
        expires: isoOf(waiver.expiresMs),
      }),
    ),
    results: nodes.flatMap(resultsOf),
  };
}

function resultsOf({ id, name, results }: EvidenceNode): ReportResult[] {
  return results.map(({ rules, rule, title, status, sinceMs, evidence, waiverId }) => ({
    node: name,
    nodeId: id,
    ruleFile: rules,
    rule,
    title,
    result: RESULTS[status],
    since: sinceMs === null ? null : isoOf(sinceMs),
    evidence,
    waiverId,
  }));
}

/** A result's evidence as text. A failure without any says so. */
export function evidenceNote({ result, evidence }: ReportResult): string {
  const needsEvidence = ['error', 'failing', 'unknown', 'waived', 'fixed'].includes(result);
  return evidence ?? (needsEvidence ? 'The evidence is no longer stored.' : '');
}

function isoOf(atMs: number): string {
  return new Date(atMs).toISOString();
}
