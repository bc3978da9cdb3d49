import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import type { Unit } from '@/common/base/metric';
import { moment } from '@/common/base/moment';
import { nodeRefOrEmpty } from '@/common/base/node-ref';
import type { Range } from './range';
import { TARGETS_MAX } from './target-limit';

const TARGET_LENGTH_MAX = 4_096;

/** Selects the nodes to query. */
export const nodeChoice = z.strictObject({
  /** A group set expression; empty for all. */
  group: machineText(1_024).default(''),
  /** Restricts the selection to one node; empty for all. */
  nodeId: nodeRefOrEmpty.default(''),
});

export type NodeChoice = z.infer<typeof nodeChoice>;

export const catalogueQuery = nodeChoice.extend({
  /**
   * Omits series whose last sample is from an earlier day than this time; 0 includes all. Default:
   * series with a sample today or yesterday.
   */
  sinceMs: moment.optional(),
});

export type CatalogueQuery = z.infer<typeof catalogueQuery>;

/** A Graphite or PromQL range query across nodes. */
export const exploreQuery = nodeChoice
  .extend({
    /** `averageSeries(*.cpustats.cpu_all.%user)` */
    targets: z.array(machineText(TARGET_LENGTH_MAX, 1)).min(1).max(TARGETS_MAX),
    fromMs: moment,
    toMs: moment,
    /** Maximum buckets; roughly the chart's width in pixels. */
    points: z.number().int().min(2).max(2_000).default(720),
  })
  .refine(({ fromMs, toMs }) => fromMs < toMs, 'the range must end after it begins');

export type ExploreQuery = z.infer<typeof exploreQuery>;

export interface ExploredTarget {
  /** The query error; null on success. */
  readonly problem: string | null;
  /** Why the result is approximate or incomplete. */
  readonly warnings?: readonly string[];
  /** Number of series found, including those not shown. */
  readonly found: number;
}

export interface Explored extends Range {
  /** Sample interval of the coarsest series. */
  readonly intervalMs: number;
  readonly targets: readonly ExploredTarget[];
  /** Target index of each series. */
  readonly targetOf: readonly number[];
  /** Up to 100 contributing nodes. */
  readonly nodeIds: readonly string[];
}

/** A path segment: a literal or a label value. */
export type PathWord = string | { readonly label: string };

/** A metric in the catalogue. */
export interface CatalogueMetric {
  /** `diskusage.pct_used` */
  readonly metric: string;
  readonly unit: Unit;
  readonly help: string;
  readonly nodes: number;
  readonly series: number;
  /** Segments of its Graphite path after the node name. */
  readonly words: readonly PathWord[];
  /** A sample of label values with their Graphite segments. */
  readonly labels: Readonly<Record<string, readonly LabelValue[]>>;
}

export interface LabelValue {
  readonly value: string;
  readonly word: string;
}

export interface Catalogue {
  /** By name. */
  readonly metrics: readonly CatalogueMetric[];
  /** Number of matching nodes, and of those sampled. */
  readonly nodes: number;
  readonly nodesRead: number;
}
