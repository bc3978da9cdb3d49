import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { nodeRef } from '@/common/base/node-ref';
import { router, viewerProcedure } from '@/server/platform/trpc/init';

const role = machineText(200, 1);
const page = z.number().int().min(0).max(100_000).default(0);
const maxAgeMs = z.number().int().min(0).max(600_000).default(0);

export const roleRouter = router({
  /**
   * List roles with health counts, failing first. `detected` adds the services that packs found.
   * `maxAgeMs` accepts an earlier result, which is cheaper in a large fleet.
   */
  list: viewerProcedure
    .input(z.strictObject({ detected: z.boolean().default(false), maxAgeMs }).optional())
    .query(({ ctx, input }) =>
      ctx.services.roles.list(input?.detected ?? false, input?.maxAgeMs ?? 0),
    ),

  /** List the services of each node, whatever their health. */
  byNode: viewerProcedure.query(({ ctx }) => ctx.services.roles.byNode()),

  /** Get a service's definitions, clients and health on each node, by its name or a role's ID. */
  get: viewerProcedure
    .input(z.strictObject({ role, page }))
    .query(({ ctx, input }) => ctx.services.roles.get(input.role, input.page)),

  /** List the addresses and ports at which a service is served. */
  resolve: viewerProcedure
    .input(z.strictObject({ role }))
    .query(({ ctx, input }) => ctx.services.roles.resolve(input.role)),

  /** Evaluate a role's health on a node and explain the result. */
  explain: viewerProcedure
    .input(z.strictObject({ nodeId: nodeRef, role }))
    .query(({ ctx, input }) => ctx.services.roles.explain(input.nodeId, input.role)),
});
