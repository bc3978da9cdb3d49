import { z } from 'zod';
import { machineText } from '@/common/base/text';
import { router, viewerProcedure } from '@/server/platform/trpc/init';

const role = machineText(200, 1);
const page = z.number().int().min(0).max(100_000).default(0);

export const roleRouter = router({
  /** List roles with health counts, failing first. */
  list: viewerProcedure.query(({ ctx }) => ctx.services.roles.list()),

  /** Get a role's definitions and its health on each node. */
  get: viewerProcedure
    .input(z.strictObject({ role, page }))
    .query(({ ctx, input }) => ctx.services.roles.get(input.role, input.page)),

  /** Evaluate a role's health on a node and explain the result. */
  explain: viewerProcedure
    .input(z.strictObject({ nodeId: machineText(64, 1), role }))
    .query(({ ctx, input }) => ctx.services.roles.explain(input.nodeId, input.role)),
});
