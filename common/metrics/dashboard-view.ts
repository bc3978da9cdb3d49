import { z } from 'zod';
import { UNITS } from '@/common/base/metric';
import { type DashboardPanel, PANEL_KINDS } from './dashboard';
import { dashboardNameError } from './dashboard-name';
import { TARGETS_MAX } from './target-limit';

/** A multi-node panel with PromQL or Graphite targets, for custom dashboards only. */
export interface TargetPanel extends PanelLayout {
  readonly title: string;
  readonly help: string;
  readonly unit: DashboardPanel['unit'];
  readonly targets: readonly string[];
  /** Group set expression that selects nodes; empty for all. */
  readonly group: string;
}

const PANEL_WIDTHS = ['third', 'half', 'two-thirds', 'full'] as const;
export type PanelWidth = (typeof PANEL_WIDTHS)[number];

export type ShownPanel = (DashboardPanel & PanelLayout) | TargetPanel;

interface PanelLayout {
  /** Share of a row on wide screens. Default: half. */
  readonly width?: PanelWidth;
}

/** A pack dashboard or custom dashboard. */
export interface ShownDashboard {
  /** `<pack>.<name>` for a pack dashboard; the file name for a custom one. */
  readonly id: string;
  /** Null for a custom dashboard. */
  readonly pack: string | null;
  readonly title: string;
  /** Group set expression that selects nodes; empty for all. */
  readonly group: string;
  readonly panels: readonly ShownPanel[];
}

export interface DashboardRow extends Omit<ShownDashboard, 'panels'> {
  readonly panelCount: number;
  /** Number of matching nodes. */
  readonly nodeCount: number;
}

export interface DashboardDetail extends ShownDashboard {
  /** YAML source of a custom dashboard. */
  readonly text: string | null;
  /** The matching node that reported most recently. */
  readonly nodeId: string | null;
}

export interface DashboardList {
  readonly dashboards: readonly DashboardRow[];
  /** Errors of files that failed to load. */
  readonly faults: readonly string[];
}

/** Name of a custom dashboard file. */
export const dashboardName = z.string().superRefine((name, context) => {
  const message = dashboardNameError(name);
  if (message !== undefined) context.addIssue({ code: 'custom', message });
});

export const DASHBOARD_TEXT_MAX = 65_536;

const title = z.string().min(1).max(120);
const help = z.string().max(512).default('');
const unit = z.enum(UNITS).nullable().default(null);
const group = z.string().max(1_024).default('');
const series = z.strictObject({
  metric: z.string().min(1).max(256),
  labels: z.record(z.string().max(64), z.coerce.string().max(256)).default({}),
  name: z.string().max(80).default(''),
});

const width = z.enum(PANEL_WIDTHS).exactOptional();

export const targetPanel = z.strictObject({
  title,
  help,
  unit,
  group,
  width,
  targets: z.array(z.string().min(1).max(4_096)).min(1).max(TARGETS_MAX),
});

const nodePanel = z.strictObject({
  title,
  help,
  unit,
  width,
  kind: z.enum(PANEL_KINDS).default('line'),
  series: z.array(series).min(1).max(16),
});

/** An unknown key is more informative than the resulting missing key. */
function panelProblem(error: z.ZodError) {
  const issue = error.issues.find(({ code }) => code === 'unrecognized_keys') ?? error.issues[0];
  if (issue?.code !== 'unrecognized_keys') {
    return { message: issue?.message ?? '', path: [...(issue?.path ?? [])] };
  }
  const [key = ''] = issue.keys;
  return { message: `a panel has no ${key}`, path: [...issue.path, key] };
}

/** A custom dashboard file: the pack format plus panels with `targets`. */
export const serverDashboard = z.strictObject({
  title,
  if_group: group,
  panels: z
    .array(
      z.unknown().transform((panel, context) => {
        const isTargets = typeof panel === 'object' && panel !== null && 'targets' in panel;
        const read = (isTargets ? targetPanel : nodePanel).safeParse(panel);
        if (read.success) return read.data as ShownPanel;
        context.addIssue({ code: 'custom', ...panelProblem(read.error) });
        return z.NEVER;
      }),
    )
    .max(64),
});

/** A pack's dashboard is offered only while it applies to a node. */
export function isInUse({ pack, nodeCount }: DashboardRow): boolean {
  return pack === null || nodeCount > 0;
}
