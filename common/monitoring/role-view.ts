import type { NodeSigns } from '@/common/fleet/node';
import type { RoleDescriptor, RoleHealth } from './role';

/** A role's node counts by health. */
export interface RoleCounts {
  /** Counts reporting nodes only. */
  readonly passing: number;
  readonly failing: number;
  readonly unknown: number;
  /** Stale nodes, whose health is not current. */
  readonly silent: number;
}

/** Summary of a role. */
export interface RoleRow extends RoleCounts {
  readonly id: string;
  readonly pack: string;
  readonly summary: string;
  /** Start of the oldest current failure. */
  readonly failingSinceMs: number | null;
}

export const ROLES_MAX = 500;

export interface RoleMember extends NodeSigns {
  readonly nodeId: string;
  readonly name: string;
  readonly health: RoleHealth;
  /** Why it fails; empty if healthy. */
  readonly reason: string;
  readonly sinceMs: number;
}

/** One version of a role's definition. */
export interface RoleDefinition
  extends Pick<
    RoleDescriptor,
    'pack' | 'level' | 'path' | 'summary' | 'group' | 'healthyIf' | 'needs'
  > {
  readonly nodeCount: number;
}

export interface RolePage extends RoleCounts {
  readonly id: string;
  readonly definitions: readonly RoleDefinition[];
  /** One page of members: failing, then unknown, then by name. */
  readonly members: readonly RoleMember[];
}

export const ROLE_MEMBERS_PAGE = 50;
