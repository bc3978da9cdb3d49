import { newToken, tokenQuery, tokenTarget } from '@/common/admin/api-token';
import { provenViewerProcedure, router, viewerProcedure } from '@/server/platform/trpc/init';

export const tokenRouter = router({
  /** List API tokens. */
  list: viewerProcedure
    .input(tokenQuery)
    .query(({ ctx, input }) => ctx.services.tokens.list(ctx.actor, input)),

  /** List the available token scopes. */
  scopes: viewerProcedure.query(({ ctx }) => ctx.services.tokens.scopes()),

  /** Create an API token. The secret appears only in this response. */
  create: provenViewerProcedure
    .input(newToken)
    .mutation(({ ctx, input }) => ctx.services.tokens.create(ctx.actor, input)),

  /** Revoke an API token. This cannot be undone. */
  revoke: viewerProcedure
    .input(tokenTarget)
    .mutation(({ ctx, input }) => ctx.services.tokens.revoke(ctx.actor, input.tokenId)),
});
