import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { nodeRef } from '@/common/base/node-ref';
import { GROUP_SET_LIMITS } from '@/common/expression/group-set/group-set';
import { router, viewerProcedure } from '@/server/platform/trpc/init';

const group = machineText(128, 1);
const page = z.number().int().min(0).max(100_000).default(0);

export const groupRouter = router({
  /** List groups with node counts by source. */
  list: viewerProcedure.query(({ ctx }) => ctx.services.groups.list()),

  /** List group names. */
  names: viewerProcedure.query(({ ctx }) => ctx.services.groups.names()),

  /** Get a group's members, detectors and membership changes. */
  get: viewerProcedure
    .input(z.strictObject({ group, page }))
    .query(({ ctx, input }) => ctx.services.groups.get(input.group, input.page)),

  /** Count the nodes that match an expression such as `debian & !db`. */
  count: viewerProcedure
    .input(z.strictObject({ expression: machineText(GROUP_SET_LIMITS.length, 1) }))
    .query(({ ctx, input }) => ctx.services.groups.count(input.expression)),

  /** Stream the nodes whose groups, detectors or roles changed. */
  watch: viewerProcedure
    .input(z.strictObject({ nodeIds: z.array(nodeRef).max(200).optional() }))
    .subscription(({ ctx, input, signal }) => ctx.services.groups.watch(input.nodeIds, signal)),

  /** Evaluate a detector on a node and explain the result. */
  explain: viewerProcedure
    .input(z.strictObject({ nodeId: nodeRef, detector: machineText(200, 1) }))
    .query(({ ctx, input }) => ctx.services.groups.explain(input.nodeId, input.detector)),
});
