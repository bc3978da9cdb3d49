import type { RuleCounts, RuleHistoryRow, RuleStatusName } from './compliance-view';

export interface GeneratorNode {
  readonly nodeId: string;
  readonly nodeName: string;
  readonly status: RuleStatusName;
}

export type GeneratorChange = Pick<RuleHistoryRow, 'nodeId' | 'nodeName' | 'atMs' | 'changes'>;

/** A generator over all nodes. */
export interface GeneratorRow {
  /** `shop.generators.backends`. With `rule`, it identifies the generator in `compliance.rule`. */
  readonly rules: string;
  readonly rule: string;
  readonly summary: string;
  /** Its output paths as defined. Agents older than 0.4.0 do not report them. */
  readonly targets: readonly string[];
  readonly counts: RuleCounts;
  /** The first 12 nodes that it applies to, worst first. */
  readonly nodes: readonly GeneratorNode[];
  /** The last write on any node; null if there was none in 90 days. */
  readonly lastChange: GeneratorChange | null;
}
