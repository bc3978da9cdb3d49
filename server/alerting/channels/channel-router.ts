import { z } from 'zod';
import { alertingId, heartbeatEdit } from '@/common/alerting/channel';
import { adminProcedure, router, viewerProcedure } from '@/server/platform/trpc/init';
import { channelInput, channelTestInput } from '../input-aliases';

const named = z.strictObject({ id: alertingId });

export const channelRouter = router({
  /** List channels and their delivery status, without secrets. */
  list: viewerProcedure.query(({ ctx }) => ctx.services.channels.list(ctx.actor)),

  /** List a channel's last 50 deliveries, newest first. */
  deliveries: viewerProcedure
    .input(named)
    .query(({ ctx, input }) => ctx.services.channels.deliveries(input.id)),

  /** Create or update a channel. A replaced secret cannot be restored. */
  save: adminProcedure
    .input(channelInput)
    .mutation(({ ctx, input }) => ctx.services.channels.save(input, ctx.actor)),

  /** Delete a channel and its queued notifications. Fails while a route uses it. This cannot be undone. */
  remove: adminProcedure
    .input(named)
    .mutation(({ ctx, input }) => ctx.services.channels.remove(input.id, ctx.actor)),

  /** Send a test notification and return the result. */
  test: adminProcedure
    .input(channelTestInput)
    .mutation(({ ctx, input }) => ctx.services.channels.test(input, ctx.actor)),

  /** Get the heartbeat that lets an external service detect an alerting outage. */
  heartbeat: viewerProcedure.query(({ ctx }) => ctx.services.channels.heartbeat()),

  /** Set or remove the heartbeat URL. */
  setHeartbeat: adminProcedure
    .input(heartbeatEdit)
    .mutation(({ ctx, input }) => ctx.services.channels.setHeartbeat(input.url, ctx.actor)),

  /** Preview a notification. This is a POST only to keep secrets out of URLs. */
  preview: adminProcedure
    .input(channelTestInput)
    .mutation(({ ctx, input }) => ctx.services.channels.preview(input, ctx.actor)),
});
