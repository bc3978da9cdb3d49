import { z } from 'zod';
import { nodeRef } from '@/common/base/node-ref';
import { itemName } from '@/common/monitoring/check';
import { deviceEdit, deviceTest } from '@/common/monitoring/devices/device';
import { POLL_LIMITS } from '@/common/monitoring/devices/device-reading';
import {
  adminProcedure,
  operatorProcedure,
  router,
  viewerProcedure,
} from '@/server/platform/trpc/init';

const nodeId = nodeRef;

export const deviceRouter = router({
  /** List SNMP devices with their status. */
  list: viewerProcedure.query(({ ctx }) => ctx.services.devices.list()),

  /** Get a device with its ports. */
  get: viewerProcedure
    .input(z.strictObject({ nodeId }))
    .query(({ ctx, input }) => ctx.services.devices.get(input.nodeId)),

  /** Poll a device once, without saving anything. */
  test: adminProcedure
    .input(deviceTest)
    .mutation(({ ctx, input }) => ctx.services.devices.test(input)),

  /**
   * Add a device, or replace its settings if `nodeId` is set. Credentials cannot be read back, and
   * replaced ones cannot be restored.
   */
  save: adminProcedure
    .input(deviceEdit)
    .mutation(({ ctx, input }) => ctx.services.devices.save(input, ctx.actor)),

  /** Start or stop alerting on ports. */
  watchPorts: operatorProcedure
    .input(
      z.strictObject({
        nodeId,
        ports: z.array(itemName).min(1).max(POLL_LIMITS.rows),
        watched: z.boolean(),
      }),
    )
    .mutation(({ ctx, input }) => ctx.services.devices.watchPorts(input, ctx.actor)),

  /** Delete a device, its credentials and its history. This cannot be undone. */
  remove: adminProcedure
    .input(z.strictObject({ nodeId }))
    .mutation(({ ctx, input }) => ctx.services.devices.remove(input.nodeId, ctx.actor)),
});
