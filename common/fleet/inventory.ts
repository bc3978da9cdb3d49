import { z } from 'zod';
import type { FactValue } from '@/common/base/fact';
import { machineText } from '@/common/base/text';

export const INVENTORY_KINDS = ['packages', 'updates', 'ports'] as const;
export type InventoryKind = (typeof INVENTORY_KINDS)[number];
const INVENTORY_ROWS_MAX = 5_000;

export const inventoryQuery = z.strictObject({
  kind: z.enum(INVENTORY_KINDS),
  /** Case-insensitive search in the name and detail. */
  query: machineText(128).default(''),
  /** A group set expression; empty for every node. */
  group: machineText(1_024).default(''),
  limit: z.int().min(1).max(INVENTORY_ROWS_MAX).default(100),
});

export type InventoryQuery = z.output<typeof inventoryQuery>;

/** A package version, pending update or listening socket, with the nodes that have it. */
export interface InventoryRow {
  /** A package name, or a port such as `22/tcp`. */
  readonly name: string;
  /** A version, or the listening process. */
  readonly detail: string;
  /** `security` for a security update, or the address of a socket. */
  readonly note: string;
  readonly nodeIds: readonly string[];
}

export interface Inventory {
  readonly rows: readonly InventoryRow[];
  /** Matching rows, ignoring the limit. */
  readonly total: number;
  /** The names of the searched nodes, by ID. */
  readonly nodeNames: Readonly<Record<string, string>>;
  /** Selected nodes that were not searched: without data, or beyond the node limit. */
  readonly missing: number;
  /** The names of up to 100 of these nodes, by ID. */
  readonly missingNames: Readonly<Record<string, string>>;
  /** Nodes whose agent truncated its list. */
  readonly truncated: number;
}

/** A node's top processes at a past time. */
export interface PastProcesses {
  readonly atMs: number;
  /** As the `processes` collector reports them. */
  readonly facts: FactValue;
}
