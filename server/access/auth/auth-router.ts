import { linkRequest, linkResponse } from '@/common/admin/account';
import { setUpRequest } from '@/common/admin/user';
import { publicProcedure, router } from '@/server/platform/trpc/init';

export const authRouter = router({
  /** Get the current user; null if not signed in. */
  me: publicProcedure.query(({ ctx }) => ctx.actor?.user ?? null),

  /** List the available sign-in methods. */
  methods: publicProcedure.query(({ ctx }) => ctx.services.auth.methods()),

  /** Check whether the first account must still be created. */
  setUpState: publicProcedure.query(({ ctx }) => ctx.services.setUp.state()),

  /** Create the first account. Sign in afterwards at `/api/auth/sign-in/email`. */
  setUp: publicProcedure
    .input(setUpRequest)
    .mutation(({ ctx, input }) => ctx.services.setUp.createFirstAdmin(input, ctx.address)),

  /** Get the user of an invitation or reset link; null if invalid, used or expired. */
  inviteState: publicProcedure
    .input(linkRequest)
    .query(({ ctx, input }) => ctx.services.invites.state(input.code)),

  /** Set a password with an invitation or reset link. This does not sign in. */
  acceptInvite: publicProcedure
    .input(linkResponse)
    .mutation(({ ctx, input }) => ctx.services.invites.accept(ctx.address, input)),
});
