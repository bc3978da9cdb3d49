import type { LucideIcon } from 'lucide-react';
import type { Findable } from '@/common/base/fuzzy';

/** The order for equally good matches. */
export const PALETTE_GROUPS = [
  'Nodes',
  'Monitors',
  'Checks',
  'Groups',
  'Services',
  'Packs',
  'Dashboards',
  'Pages',
  'Node pages',
  'Actions',
  'Alerts',
  'Metric rules',
  'Compliance rules',
  'Search elsewhere',
] as const;

export type PaletteGroup = (typeof PALETTE_GROUPS)[number];

export interface PaletteItem extends Findable {
  readonly key: string;
  readonly group: PaletteGroup;
  readonly icon: LucideIcon;
  /** Secondary text beside the label. */
  readonly note?: string;
  /** For nodes: shows its health. */
  readonly nodeId?: string;
  /** Node count, shown at the end of the row. */
  readonly count?: string;
  readonly run: () => void;
}
