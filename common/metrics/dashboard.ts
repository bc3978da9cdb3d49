import { z } from 'zod';
import { labels, UNITS } from '@/common/base/metric';
import { PACK_LEVELS } from '@/common/base/pack';
import { machineText } from '@/common/base/text';

/**
 * How a panel shows its series. `line` and `area`: over time, `area` for what adds up. `number`: the
 * last value. `bar`: the last value of each series beside the others, or of its share where the unit
 * is percent.
 */
export const PANEL_KINDS = ['line', 'area', 'number', 'bar'] as const;

/** What one or more lines of a panel are made of. */
const dashboardSeries = z.union([
  z.strictObject({
    /** Metric name, such as `diskusage.pct_used`. Each matching series is one line. */
    metric: machineText(256, 1),
    labels,
    /** Legend text. Default: the metric name or labels. */
    name: machineText(80),
  }),
  z.strictObject({
    /** `diskusage./var.pct_used`, as expressions write it: one series. */
    path: machineText(512, 1),
    name: machineText(80),
  }),
]);

export const dashboardPanel = z.strictObject({
  title: machineText(120, 1),
  help: machineText(512),
  kind: z.enum(PANEL_KINDS),
  /** Null for the unit of the series themselves. */
  unit: z.enum(UNITS).nullable(),
  series: z.array(dashboardSeries).min(1).max(16),
});

export type DashboardPanel = z.infer<typeof dashboardPanel>;

/** A page of charts for a node, as a pack defines it. */
export const dashboardDefinition = z.strictObject({
  title: machineText(120, 1),
  /** Group set expression that selects nodes; empty for all. */
  group: machineText(1_024),
  panels: z.array(dashboardPanel).max(64),
  /** Sentences on what of the original's form has no counterpart and is not shown. */
  leftOut: z.array(machineText(512)).max(64),
});

export type DashboardDefinition = z.infer<typeof dashboardDefinition>;

/** A dashboard of a node as its file defines it. */
export const dashboardDescriptor = z.strictObject({
  /** `redis.redis`: the pack and the file. */
  id: machineText(200, 1),
  name: machineText(128, 1),
  pack: machineText(64, 1),
  level: z.enum(PACK_LEVELS),
  path: machineText(4_096),
  ...dashboardDefinition.shape,
});

export type DashboardDescriptor = z.infer<typeof dashboardDescriptor>;
