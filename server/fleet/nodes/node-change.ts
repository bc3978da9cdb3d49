import type { Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';

/** What an edit changes for a node, or for all nodes of a zone. */
export interface NodeChange {
  /** The zone before the edit. */
  readonly zone: string;
  readonly newZone?: string;
  /** Groups that are assigned or removed. */
  readonly groups?: readonly string[];
  /** The old and the new name. */
  readonly names?: readonly string[];
  /** What nodes read from the cluster: its members, the zone's keys and events, or its leader. */
  readonly cluster?: readonly ('members' | 'gossip' | 'leader')[];
}

/**
 * Call it in the transaction of every such edit.
 * @throws {AppError} FORBIDDEN if it affects an enforced rule, generator or secret without `enforce`
 */
export type AuthoriseNodeChanges = (
  sql: Sql,
  changes: readonly NodeChange[],
  by: Actor,
) => Promise<void>;
