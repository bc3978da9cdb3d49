import { invitation, userEdit, userTarget } from '@/common/admin/account';
import { adminProcedure, provenAdminProcedure, router } from '@/server/platform/trpc/init';

export const userRouter = router({
  /** List users. */
  list: adminProcedure.query(({ ctx }) => ctx.services.users.list()),

  /** Create an account and its invitation link. With `expiresMs`, the account stops working at that time. */
  invite: provenAdminProcedure
    .input(invitation)
    .mutation(({ ctx, input }) => ctx.services.users.invite(ctx.actor, input)),

  /** Update a user. An omitted `expiresMs` is unchanged, and null removes the expiry. */
  edit: provenAdminProcedure
    .input(userEdit)
    .mutation(({ ctx, input }) => ctx.services.users.edit(ctx.actor, input)),

  /** Create a password reset link. The old password works until it is used. */
  resetLink: provenAdminProcedure
    .input(userTarget)
    .mutation(({ ctx, input }) => ctx.services.users.resetLink(ctx.actor, input.userId)),

  /** End all sessions of a user. */
  endSessions: adminProcedure
    .input(userTarget)
    .mutation(({ ctx, input }) => ctx.services.users.endSessions(ctx.actor, input.userId)),

  /** Reset a user's two-factor authentication. */
  resetTwoFactor: provenAdminProcedure
    .input(userTarget)
    .mutation(({ ctx, input }) => ctx.services.users.resetTwoFactor(ctx.actor, input.userId)),

  /** Clear a user's sign-in lockout. */
  unlock: adminProcedure
    .input(userTarget)
    .mutation(({ ctx, input }) => ctx.services.users.unlock(ctx.actor, input.userId)),

  /** Delete a user. This cannot be undone. */
  remove: provenAdminProcedure
    .input(userTarget)
    .mutation(({ ctx, input }) => ctx.services.users.remove(ctx.actor, input.userId)),
});
