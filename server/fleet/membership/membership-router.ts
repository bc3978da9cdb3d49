import { z } from 'zod';
import { nodeRef } from '@/common/base/node-ref';
import { zoneName } from '@/common/fleet/member';
import { router, viewerProcedure } from '@/server/platform/trpc/init';

const nodeId = nodeRef;
const ofNode = z.strictObject({ nodeId });

export const membershipRouter = router({
  /** Get zones, relays, nodes and round-trip times. */
  topology: viewerProcedure.query(({ ctx }) => ctx.services.membership.topology()),

  /** Show which peers suspect a node and which can reach it. */
  evidence: viewerProcedure
    .input(ofNode)
    .query(({ ctx, input }) => ctx.services.membership.evidence(input.nodeId)),

  /** Get an agent's live member list. */
  list: viewerProcedure
    .input(ofNode)
    .query(({ ctx, input }) => ctx.services.membership.list(input.nodeId)),

  /** Compare the member lists of a zone's agents. */
  partition: viewerProcedure
    .input(z.strictObject({ zone: zoneName }))
    .query(({ ctx, input }) => ctx.services.membership.partition(input.zone)),

  /** List a zone's locks and job runs, or the reason why they are unavailable. */
  locks: viewerProcedure
    .input(z.strictObject({ zone: zoneName }))
    .query(({ ctx, input }) => ctx.services.membership.locks(input.zone)),

  /** List membership events, newest first. `before` is the last ID of the previous page. */
  history: viewerProcedure
    .input(
      z.strictObject({
        nodeId: nodeId.optional(),
        before: z
          .string()
          .regex(/^\d{1,18}$/)
          .optional(),
        limit: z.number().int().min(1).max(200).default(50),
      }),
    )
    .query(({ ctx, input }) => ctx.services.membership.history(input)),

  /** Stream the IDs of nodes that reported membership changes. */
  watch: viewerProcedure
    .input(z.strictObject({ nodeIds: z.array(nodeId).max(200).optional() }))
    .subscription(({ ctx, input, signal }) => ctx.services.membership.watch(input.nodeIds, signal)),
});
