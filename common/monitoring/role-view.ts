import type { NodeSigns } from '@/common/fleet/node';
import type {
  MemberDecision,
  ServiceEndpoint,
  ServiceTarget,
} from '@/common/fleet/service-members';
import type { RoleDescriptor, RoleHealth } from './role';

/** A role's node counts by health. */
export interface RoleCounts {
  /** Counts reporting nodes only. */
  readonly passing: number;
  readonly failing: number;
  readonly unknown: number;
  /** Stale nodes, whose health is not current. */
  readonly silent: number;
  /** Those of the passing members that no longer respond to probes as usual. Absent for none. */
  readonly probeFailures?: number;
  /** Those of the passing members whose pack lacks a setting, such as a password. Absent for none. */
  readonly needingSetUp?: number;
}

/** Summary of a role. */
export interface RoleSummary extends RoleCounts {
  readonly id: string;
  readonly pack: string;
  readonly summary: string;
  /** Start of the oldest current failure. */
  readonly failingSinceMs: number | null;
}

/** How clients find a service. */
export interface ServiceFacts {
  /** The role's ID, unless it declares a name. Roles with one name are one service. */
  readonly name: string;
  /** In the default domain; null if the name is too long for DNS. */
  readonly dnsName: string | null;
  /** Members that are advertised. */
  readonly serving: number;
  readonly ports: readonly number[];
  /** No node has a role file for it. */
  readonly isDetected: boolean;
}

export interface RoleRow extends RoleSummary, ServiceFacts {}

/** Where a service is served. */
export interface ServingMember extends ServiceTarget {
  readonly nodeId: string;
  readonly name: string;
  readonly zone: string;
}

export const ROLES_MAX = 500;

export interface RoleMember extends NodeSigns, MemberDecision {
  readonly nodeId: string;
  readonly name: string;
  readonly health: RoleHealth;
  /** Why it fails; empty if healthy. */
  readonly reason: string;
  readonly sinceMs: number;
  /** The ID of the role on this node. */
  readonly role: string;
  readonly zone: string;
  /** Its listening sockets, including those on loopback. */
  readonly endpoints: readonly ServiceEndpoint[];
  /** DNS and templates know only members that gossip. */
  readonly isGossiping: boolean;
  /** How its probes fail, although it may serve. Absent if they do not. */
  readonly probeFailure?: string;
  /** Set if a collector of its pack lacks a setting, so that only its availability is known. */
  readonly needsSetUp?: true;
}

/** One version of a role's definition. */
export interface RoleDefinition
  extends Pick<
    RoleDescriptor,
    'pack' | 'level' | 'path' | 'summary' | 'group' | 'healthyIf' | 'needs' | 'isDetected'
  > {
  readonly nodeCount: number;
}

/** A node that had a connection to a member in the last week. */
export interface RoleClient {
  readonly nodeId: string;
  readonly name: string;
  readonly lastUsedMs: number;
  /** The names of the services that this node runs. */
  readonly services: readonly string[];
}

export const ROLE_CLIENTS_MAX = 1_000;

export interface RolePage extends RoleCounts, ServiceFacts {
  readonly id: string;
  /** The roles that depend on it. */
  readonly neededBy: readonly string[];
  /** Up to 1,000 nodes that use it, the most recent first. */
  readonly clients: readonly RoleClient[];
  readonly clientCount: number;
  /** The generators whose templates list its members. */
  readonly generators: readonly { readonly rules: string; readonly rule: string }[];
  readonly definitions: readonly RoleDefinition[];
  /** One page of members: failing, then unknown, then by name. */
  readonly members: readonly RoleMember[];
}

export const ROLE_MEMBERS_PAGE = 50;
