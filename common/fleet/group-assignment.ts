import { z } from 'zod';
import { nodeRef } from '@/common/base/node-ref';
import { groupName } from './desired-state';

/** Maximum nodes per request. */
export const ASSIGNMENT_NODES_MAX = 200;
/** Maximum groups assigned to one node. */
export const ASSIGNED_GROUPS_MAX = 64;

export const groupAssignment = z.strictObject({
  group: groupName,
  nodeIds: z
    .array(nodeRef)
    .min(1)
    .max(ASSIGNMENT_NODES_MAX, `Select at most ${ASSIGNMENT_NODES_MAX} nodes at once.`),
});

export type GroupAssignment = z.infer<typeof groupAssignment>;

export interface AssignmentResult {
  /** The names of the nodes whose assigned groups changed. */
  readonly changed: readonly string[];
  /** After a removal, the nodes that stay in the group because it is configured or detected. */
  readonly stillMembers: readonly string[];
}
