import { z } from 'zod';
import type { FactValue } from '@/common/base/fact';
import { machineText } from '@/common/base/machine-text';
import type { VersionSearch } from './version-search';

export const INVENTORY_KINDS = ['packages', 'updates', 'ports', 'certificates'] as const;
export type InventoryKind = (typeof INVENTORY_KINDS)[number];
const INVENTORY_ROWS_MAX = 5_000;

export const inventoryQuery = z.strictObject({
  kind: z.enum(INVENTORY_KINDS),
  /** Case-insensitive search in the name and detail, or a comparison such as `openssl < 3.0.15`. */
  query: machineText(128).default(''),
  /** A group set expression; empty for every node. */
  group: machineText(1_024).default(''),
  limit: z.int().min(1).max(INVENTORY_ROWS_MAX).default(100),
});

export type InventoryQuery = z.output<typeof inventoryQuery>;

/** A package version, pending update, listening socket or certificate, with the nodes that have it. */
export interface InventoryRow {
  /** A package name, or a port such as `22/tcp`, or a certificate's subject or target. */
  readonly name: string;
  /** A version, the listening process, or a certificate's expiry in UTC or why that is unknown. */
  readonly detail: string;
  /** `security` for a security update, the address of a socket, or where a certificate was found. */
  readonly note: string;
  /** Only for a certificate; null if its expiry is unknown. */
  readonly expiresMs?: number | null;
  /** The monitor that observes a certificate. Its row has no nodes. */
  readonly monitor?: string;
  readonly nodeIds: readonly string[];
}

/** Why a node was not searched. */
export const GAP_REASONS = [
  'no-data',
  'node-limit',
  'truncated',
  'unknown-manager',
  'unknown-order',
  'invalid-version',
] as const;
export type GapReason = (typeof GAP_REASONS)[number];

/** Nodes that were not searched for the same reason. */
export interface InventoryGap {
  readonly reason: GapReason;
  readonly count: number;
  /** The names of up to 100 of them, by ID. */
  readonly names: Readonly<Record<string, string>>;
}

export interface Inventory {
  readonly rows: readonly InventoryRow[];
  /** Matching rows, ignoring the limit. */
  readonly total: number;
  /** The names of the searched nodes, by ID. */
  readonly nodeNames: Readonly<Record<string, string>>;
  /** Selected nodes that were not searched; `gaps` has the reasons. */
  readonly missing: number;
  /** The names of up to 100 of these nodes, by ID. */
  readonly missingNames: Readonly<Record<string, string>>;
  readonly gaps: readonly InventoryGap[];
  /** Nodes whose agent truncated its list. */
  readonly truncated: number;
  /** Only for a version comparison. `installedOn` counts the searched nodes with any version. */
  readonly comparison?: VersionSearch & { readonly installedOn: number };
  /** Set if the search was not understood, with an example. The empty result then means nothing. */
  readonly problem?: string;
}

/** A node's top processes at a past time. */
export interface PastProcesses {
  readonly atMs: number;
  /** As the `processes` collector reports them. */
  readonly facts: FactValue;
}
