import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { PARAMETER_NAME_FORM } from '@/common/base/parameter';
import { isGroupName } from '@/common/expression/group-set/group-set';

/** Where a setting applies. Empty fields match everything. */
const thresholdScope = z.strictObject({
  zone: z
    .string()
    .regex(/^[a-z0-9_.:-]{0,64}$/)
    .default(''),
  group: z
    .string()
    .refine((name) => name === '' || isGroupName(name), 'expected one group name')
    .default(''),
  nodeId: z
    .string()
    .regex(/^[^\p{Cc}\p{Cs}]{0,255}$/u, 'expected a node ID or name')
    .default(''),
  /** A mount point, or any item of a check with `for_each`. */
  mount: z
    .string()
    .regex(/^[^'\p{Cc}]{0,501}$/u, 'expected an item such as /var or cron.service')
    .default(''),
});

export type ThresholdScope = z.output<typeof thresholdScope>;

/** Replaces a check's settings at one scope. Without values and `enabled`, it removes them. */
export const thresholdEdit = z.strictObject({
  check: machineText(200, 1),
  scope: thresholdScope,
  values: z.record(z.string().regex(PARAMETER_NAME_FORM), z.number()).default({}),
  /** Null to inherit. */
  enabled: z.boolean().nullable().default(null),
});

export type ThresholdEdit = z.output<typeof thresholdEdit>;

export interface ThresholdField {
  readonly name: string;
  readonly help: string;
  readonly unit: string;
}

export interface ThresholdLevel {
  /** Such as `Default`, `All nodes` or `Group db`. */
  readonly label: string;
  /** Null for defaults and host files, which the form cannot edit. */
  readonly scope: ThresholdScope | null;
  readonly values: Readonly<Record<string, number>>;
  readonly enabled: boolean | null;
  /** Whether it applies to the requested node, or to all nodes if none was requested. */
  readonly applies: boolean;
  /** Names of the nodes whose agent is too old for it; at most the requested node. */
  readonly ignoredBy: readonly string[];
}

export interface Thresholds {
  readonly fields: readonly ThresholdField[];
  /** Whether the check can be set per mount. */
  readonly hasMounts: boolean;
  /** Whether the check can be set per item, including mounts. */
  readonly hasItems: boolean;
  /** Whether it checks SNMP devices. */
  readonly isOfDevices: boolean;
  /** In ascending priority. */
  readonly levels: readonly ThresholdLevel[];
  /** Nodes, groups and items that a level names, but the fleet does not have. */
  readonly unmatched: readonly string[];
  /** A warning for each pair of groups that set different values for a node. */
  readonly conflicts?: readonly string[];
  readonly zones: readonly string[];
}
