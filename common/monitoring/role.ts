import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';
import { PACK_LEVELS } from '@/common/base/pack';
import type { Explanation } from '@/common/expression/explain';
import { announcedService, SERVICE_HEALTHS } from '@/common/fleet/service-members';
import { declaredProbe } from './service-probe';

export const ROLE_HEALTHS = SERVICE_HEALTHS;
export type RoleHealth = (typeof ROLE_HEALTHS)[number];

export const ROLE_NEEDS_MAX = 50;
export const ROLE_CHECKS_MAX = 200;

/** A node's role (a service in the original OpsBro) and its health. */
export const roleDescriptor = z.strictObject({
  /** `web.shop`: the pack and the file. */
  id: machineText(200, 1),
  pack: machineText(64, 1),
  level: z.enum(PACK_LEVELS),
  path: machineText(4_096),
  summary: machineText(512),
  /** Group set expression that selects its nodes; empty for all. */
  group: machineText(1_024),
  /** An expression over `{{checks.<pack>.<name>.state}}`. */
  healthyIf: machineText(16_000),
  /** Roles that it depends on, on any node. */
  needs: z.array(machineText(200, 1)).max(ROLE_NEEDS_MAX).default([]),
  /** Checks that its condition reads. */
  checks: z.array(machineText(200, 1)).max(ROLE_CHECKS_MAX).default([]),
  health: z.enum(ROLE_HEALTHS),
  /** Why it fails; empty if healthy. */
  reason: machineText(1_024),
  sinceMs: moment,
  ...announcedService.pick({ name: true, endpoints: true }).shape,
  /** The requests that its pack declares safe. */
  probes: z.array(declaredProbe).max(2).exactOptional(),
  /** A pack found it on the node. It affects neither alerts nor the order of changes. */
  isDetected: z.boolean().exactOptional(),
  /** A patch run has drained the node. */
  isDraining: z.boolean().exactOptional(),
});

export type RoleDescriptor = z.infer<typeof roleDescriptor>;

/** Live evaluation of a role's health condition. */
export interface RoleExplanation {
  readonly card: RoleDescriptor;
  readonly healthyIf: Explanation;
}
