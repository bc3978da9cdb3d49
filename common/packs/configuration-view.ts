import type { PackDescriptor, ReportedPackErrors } from '@/common/base/pack-descriptor';
import type { ParameterView } from '@/common/monitoring/check-view';
import type { DetectorDescriptor, GroupMembership } from '@/common/monitoring/detection';
import type { RoleDescriptor } from '@/common/monitoring/role';

type PackFileError = ReportedPackErrors['faults'][number];

/** A pack variant: one combination of version, levels and files. */
export interface PackForm {
  readonly card: Omit<PackDescriptor, 'parameters'>;
  readonly nodes: number;
}

/** A pack over all nodes. */
export interface PackDetail {
  readonly name: string;
  /** Most common first; empty if none was reported. */
  readonly forms: readonly PackForm[];
  readonly parameters: readonly ParameterView[];
  /** File errors, with node counts. */
  readonly faults: readonly { readonly fault: PackFileError; readonly nodes: number }[];
  /** Number of nodes sampled. */
  readonly nodesLookedAt: number;
}

/** Summary of a pack. */
export interface PackRow {
  readonly name: string;
  readonly summary: string;
  readonly nodes: number;
}

/** A node's last reported configuration. */
export interface NodeConfiguration {
  /** Active packs, by name. */
  readonly packs: readonly PackDescriptor[];
  /** File errors. The last valid version of each file stays active. */
  readonly faults: ReportedPackErrors['faults'];
  /** Ignored keys and files. */
  readonly warnings: ReportedPackErrors['faults'];
  /** Rejected revisions and unsupported settings, with advice. */
  readonly deploymentProblems: readonly string[];
  /** Group memberships with their sources. */
  readonly memberships: readonly GroupMembership[];
  readonly detectors: readonly DetectorDescriptor[];
  readonly roles: readonly RoleDescriptor[];
  /** Time of the last report; null if none. */
  readonly toldMs: number | null;
}
