import { tracked } from '@trpc/server';
import { z } from 'zod';
import { nodeRef } from '@/common/base/node-ref';
import { groupName } from '@/common/fleet/desired-state';
import { ASSIGNED_GROUPS_MAX, groupAssignment } from '@/common/fleet/group-assignment';
import { nodeNote, nodeOwner } from '@/common/fleet/node-owner';
import { nodeQuery, overviewQuery } from '@/common/fleet/node-query';
import { retirementRequest } from '@/common/fleet/retirement';
import {
  adminProcedure,
  operatorProcedure,
  provenAdminProcedure,
  router,
  viewerProcedure,
} from '@/server/platform/trpc/init';

const nodeId = nodeRef;
const displayName = z
  .string()
  .trim()
  .max(128)
  .regex(/^\P{Cc}*$/u, 'The display name must be a single line.');
const collectorName = z.string().regex(/^[a-z][a-z0-9_]{0,63}$/);

export const nodeRouter = router({
  /** List nodes. */
  list: viewerProcedure.input(nodeQuery).query(({ ctx, input }) => ctx.services.nodes.list(input)),

  /** List all admitted nodes that have an agent, with their zones, groups and addresses. */
  inventory: viewerProcedure.query(({ ctx }) => ctx.services.nodes.inventory()),

  /** Get fleet totals, nodes and problems. By default, above 500 nodes only the 200 most severe are listed. With `attention: 'nodes'`, that list has only the problems of nodes and checks, including acknowledged and suppressed ones. */
  overview: viewerProcedure
    .input(overviewQuery.nullish())
    .query(({ ctx, input }) => ctx.services.summary.overview(input ?? {})),

  /** Get a node. */
  find: viewerProcedure
    .input(z.strictObject({ nodeId }))
    .query(({ ctx, input }) => ctx.services.nodes.find(input.nodeId)),

  /** List a node's failing checks, items and collectors, its alerts and its newly failing rules. */
  problems: viewerProcedure
    .input(z.strictObject({ nodeId }))
    .query(({ ctx, input }) => ctx.services.summary.ofNode(input.nodeId)),

  /**
   * Get a node's availability over 1, 7, 30 and 90 days. Maintenance and missing data are counted
   * separately.
   */
  availability: viewerProcedure
    .input(z.strictObject({ nodeId }))
    .query(({ ctx, input }) => ctx.services.availability.ofNode(input.nodeId)),

  /** Update a node's settings and send them to its agent. An omitted owner or note is unchanged. */
  edit: operatorProcedure
    .input(
      z.strictObject({
        nodeId,
        displayName,
        owner: nodeOwner.optional(),
        note: nodeNote.optional(),
        groups: z.array(groupName).max(ASSIGNED_GROUPS_MAX),
        collectorIntervalsMs: z.record(collectorName, z.number().int().min(1_000).max(86_400_000)),
      }),
    )
    .mutation(({ ctx, input }) => ctx.services.nodes.edit(input, ctx.actor)),

  /** Assign a group to up to 200 nodes. Their other groups and settings are kept. */
  addToGroup: operatorProcedure
    .input(groupAssignment)
    .mutation(({ ctx, input }) => ctx.services.nodes.assignGroup(input, true, ctx.actor)),

  /** Remove an assigned group from up to 200 nodes. Configured and detected memberships remain. */
  removeFromGroup: operatorProcedure
    .input(groupAssignment)
    .mutation(({ ctx, input }) => ctx.services.nodes.assignGroup(input, false, ctx.actor)),

  /** Show what retiring a node does to Raft and its services, and list its secrets. `isImmediate` previews a revocation or removal instead. */
  previewRetirement: adminProcedure
    .input(z.strictObject({ nodeId, isImmediate: z.boolean().default(false) }))
    .query(({ ctx, input }) => ctx.services.retirement.preview(input.nodeId, input.isImmediate)),

  /** Drain a node, revoke it, and report what the other nodes have confirmed. The response takes at least `drainMs`. This cannot be undone. */
  retire: provenAdminProcedure
    .input(retirementRequest)
    .mutation(({ ctx, input }) => ctx.services.retirement.retire(input, ctx.actor)),

  /** Delete a node and all its data. This cannot be undone. */
  remove: provenAdminProcedure
    .input(z.strictObject({ nodeId }))
    .mutation(({ ctx, input }) => ctx.services.admission.remove(input.nodeId, ctx.actor)),

  /** Stream node updates, at most one per node per second. */
  watch: viewerProcedure
    .input(
      z.strictObject({
        nodeIds: z.array(nodeId).max(200).optional(),
        lastEventId: z.string().nullish(),
      }),
    )
    .subscription(async function* ({ ctx, input, signal }) {
      for await (const row of ctx.services.nodes.watch(input.nodeIds, signal)) {
        yield tracked(`${row.id}@${row.lastReportMs ?? 0}`, row);
      }
    }),
});
