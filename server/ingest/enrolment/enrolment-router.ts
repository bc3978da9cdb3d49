import { tracked } from '@trpc/server';
import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { nodeRef } from '@/common/base/node-ref';
import { newEnrolmentToken } from '@/common/fleet/enrolment';
import {
  adminProcedure,
  operatorProcedure,
  provenAdminProcedure,
  router,
  viewerProcedure,
} from '@/server/platform/trpc/init';

const nodeId = nodeRef;
const tokenId = z.string().regex(/^[a-z2-7]{8,32}$/);
const keyId = z.string().regex(/^[\w-]{22}$/);

const duplicateId = z
  .string()
  .regex(/^[0-9a-f]{16}$/)
  .optional();

const resolveConflict = provenAdminProcedure
  .input(z.strictObject({ nodeId, duplicateId, claimant: duplicateId }))
  .mutation(({ ctx, input }) => {
    const chosen = input.duplicateId ?? input.claimant;
    if (chosen === undefined)
      throw new AppError('INVALID', 'Set duplicateId to the host that keeps the identity.');
    return ctx.services.admission.settle(input.nodeId, chosen, ctx.actor);
  });

const rotateNodeKey = provenAdminProcedure
  .input(z.strictObject({ nodeId }))
  .mutation(({ ctx, input }) => ctx.services.admission.askNewKey(input.nodeId, ctx.actor));

export const enrolmentRouter = router({
  /** List join tokens. */
  tokens: operatorProcedure.query(({ ctx }) => ctx.services.enrolment.tokens()),

  /** Create a join token. The join string appears only in this response. */
  create: adminProcedure
    .input(newEnrolmentToken)
    .mutation(({ ctx, input }) => ctx.services.enrolment.create(input, ctx.actor)),

  /** Revoke a join token. This cannot be undone. */
  revokeToken: adminProcedure
    .input(z.strictObject({ tokenId }))
    .mutation(({ ctx, input }) => ctx.services.enrolment.revokeToken(input.tokenId, ctx.actor)),

  /** List pending and quarantined hosts. */
  waiting: viewerProcedure.query(({ ctx }) => ctx.services.admission.waiting()),

  /** Approve a pending host. */
  approve: adminProcedure
    .input(z.strictObject({ nodeId }))
    .mutation(({ ctx, input }) => ctx.services.admission.approve(input.nodeId, ctx.actor)),

  /** Reject a pending host. */
  refuse: adminProcedure
    .input(z.strictObject({ nodeId }))
    .mutation(({ ctx, input }) => ctx.services.admission.refuse(input.nodeId, ctx.actor)),

  /** Choose the host that keeps a conflicting identity. This cannot be undone. */
  resolveConflict,
  /** @deprecated Use `enrolment.resolveConflict`. */
  settle: resolveConflict,

  /** Revoke a node's access. This cannot be undone. */
  revokeNode: provenAdminProcedure
    .input(z.strictObject({ nodeId }))
    .mutation(({ ctx, input }) => ctx.services.admission.revoke(input.nodeId, ctx.actor)),

  /** Request a key rotation from a node. */
  rotateNodeKey,
  /** @deprecated Use `enrolment.rotateNodeKey`. */
  askNewKey: rotateNodeKey,

  /** List the server's keys. */
  keys: viewerProcedure.query(({ ctx }) => ctx.services.enrolment.keys()),

  /** Create a new server key. */
  rotateServerKey: provenAdminProcedure.mutation(({ ctx }) =>
    ctx.services.enrolment.rotateServerKey(ctx.actor),
  ),

  /** Retire an old server key. This cannot be undone. */
  retireServerKey: provenAdminProcedure
    .input(z.strictObject({ keyId }))
    .mutation(({ ctx, input }) => ctx.services.enrolment.retireServerKey(input.keyId, ctx.actor)),

  /** Stream enrolment events. With a token filter, hosts that already used it come first. */
  watch: viewerProcedure
    .input(
      z
        .strictObject({
          tokenId: tokenId.optional(),
          nodeId: nodeId.optional(),
          lastEventId: z.string().nullish(),
        })
        .optional(),
    )
    .subscription(async function* ({ ctx, input, signal }) {
      for await (const event of ctx.services.enrolment.watch(input ?? {}, signal)) {
        yield tracked(`${event.nodeId}@${event.kind}`, event);
      }
    }),
});
