import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { labels, UNITS } from '@/common/base/metric';
import { PACK_LEVELS } from '@/common/base/pack';

/**
 * Panel types. `line` and `area`: time series, with `area` for additive values. `number`: the
 * latest value. `bar`: each series' latest value relative to the others, or to 100 for percentages.
 */
export const PANEL_KINDS = ['line', 'area', 'number', 'bar'] as const;

/** Data source for one or more panel lines. */
const dashboardSeries = z.union([
  z.strictObject({
    /** Metric name, such as `diskusage.pct_used`. Each matching series is one line. */
    metric: machineText(256, 1),
    labels,
    /** Legend text. Default: the metric name or labels. */
    name: machineText(80),
  }),
  z.strictObject({
    /** One series by expression path: `diskusage./var.pct_used`. */
    path: machineText(512, 1),
    name: machineText(80),
  }),
]);

export const dashboardPanel = z.strictObject({
  title: machineText(120, 1),
  help: machineText(512),
  kind: z.enum(PANEL_KINDS),
  /** Null uses the series' own unit. */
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
  /** Notes on unsupported parts of the original format, which are not shown. */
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
