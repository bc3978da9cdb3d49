import { tracked } from '@trpc/server';
import { z } from 'zod';
import { moment } from '@/common/base/moment';
import { sourceRef } from '@/common/base/node-ref';
import { timelineFilter } from '@/common/fleet/timeline';
import { router, viewerProcedure } from '../trpc/init';

const nodeId = sourceRef;

export const timelineRouter = router({
  /** List timeline events, newest first. `before` is the last ID of the previous page. */
  list: viewerProcedure
    .input(
      timelineFilter.extend({
        before: z
          .string()
          .regex(/^\d{1,18}$/)
          .optional(),
        limit: z.number().int().min(1).max(200).default(50),
      }),
    )
    .query(({ ctx, input }) => ctx.services.timeline.list(input)),

  /** List deployments, restarts, group changes and silences for chart annotations. */
  changes: viewerProcedure
    .input(
      z.strictObject({
        nodeIds: z.array(nodeId).max(100),
        fromMs: moment,
        toMs: moment,
      }),
    )
    .query(({ ctx, input }) => ctx.services.timeline.changes(input)),

  /** Stream timeline events, resuming after the last received ID. */
  watch: viewerProcedure
    .input(timelineFilter.extend({ lastEventId: z.string().nullish() }))
    .subscription(async function* ({ ctx, input: { lastEventId, ...filter }, signal }) {
      const entries = ctx.services.timeline.watch(filter, lastEventId ?? null, signal);
      for await (const entry of entries) yield tracked(entry.id, entry);
    }),
});
