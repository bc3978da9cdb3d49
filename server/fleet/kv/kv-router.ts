import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { nodeRef } from '@/common/base/node-ref';
import { KV_LIMITS, kvDeletion, kvKey, kvWrite } from '@/common/fleet/kv';
import { provenOperatorProcedure, router, viewerProcedure } from '@/server/platform/trpc/init';

const nodeId = nodeRef;

export const kvRouter = router({
  /** List keys by prefix in a node's zone, with truncated values. */
  list: viewerProcedure
    .input(z.strictObject({ nodeId, prefix: machineText(KV_LIMITS.keyLength).default('') }))
    .query(({ ctx, input }) => ctx.services.kv.list(input.nodeId, input.prefix)),

  /** Get a key's value; null if absent. */
  get: viewerProcedure
    .input(z.strictObject({ nodeId, key: kvKey }))
    .query(({ ctx, input }) => ctx.services.kv.get(input.nodeId, input.key)),

  /**
   * Write a value for the zone. `version` is compared on this node only; between nodes the last
   * write wins. Requires the `enforce` permission, because generators may read it. The previous
   * value cannot be restored.
   */
  put: provenOperatorProcedure
    .input(kvWrite.extend({ nodeId }))
    .mutation(({ ctx, input: { nodeId: id, ...write } }) =>
      ctx.services.kv.put(id, write, ctx.actor),
    ),

  /** Delete a key in the zone. Requires the `enforce` permission. This cannot be undone. */
  delete: provenOperatorProcedure
    .input(kvDeletion.extend({ nodeId }))
    .mutation(({ ctx, input: { nodeId: id, ...deletion } }) =>
      ctx.services.kv.delete(id, deletion, ctx.actor),
    ),
});
