import { accountName, identityProof, sessionTarget } from '@/common/admin/account';
import { router, viewerProcedure } from '@/server/platform/trpc/init';

/** The caller's account. Operations that set cookies are HTTP routes under `/api/auth/`. */
const reauthenticate = viewerProcedure
  .input(identityProof)
  .mutation(({ ctx, input }) => ctx.services.account.prove(ctx.actor, input));

export const accountRouter = router({
  /** Get the caller's account. */
  show: viewerProcedure.query(({ ctx }) => ctx.services.account.show(ctx.actor)),

  /** List the caller's sessions. */
  sessions: viewerProcedure.query(({ ctx }) => ctx.services.account.sessions(ctx.actor)),

  /** End a session. */
  endSession: viewerProcedure
    .input(sessionTarget)
    .mutation(({ ctx, input }) => ctx.services.account.endSession(ctx.actor, input.sessionId)),

  /** End all sessions except the current one. */
  endOtherSessions: viewerProcedure.mutation(({ ctx }) =>
    ctx.services.account.endOtherSessions(ctx.actor),
  ),

  /** Change the caller's name. */
  rename: viewerProcedure
    .input(accountName)
    .mutation(({ ctx, input }) => ctx.services.account.rename(ctx.actor, input.name)),

  /** Confirm the password before a sensitive action. */
  reauthenticate,
  /** @deprecated Use `account.reauthenticate`. */
  prove: reauthenticate,
});
