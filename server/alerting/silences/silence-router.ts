import { z } from 'zod';
import { alertingId } from '@/common/alerting/channel';
import { moment } from '@/common/base/moment';
import { operatorProcedure, router, viewerProcedure } from '@/server/platform/trpc/init';
import { silenceInput } from '../input-aliases';

const named = z.strictObject({ id: alertingId });

export const silenceRouter = router({
  /** List active and scheduled silences by end time. `all` adds those of the last year. */
  list: viewerProcedure
    .input(z.strictObject({ all: z.boolean().default(false) }).default({ all: false }))
    .query(({ ctx, input }) => ctx.services.silences.list(input.all)),

  /** Show what a silence would suppress. */
  preview: viewerProcedure.input(silenceInput).query(({ ctx, input }) =>
    ctx.services.silences.preview({
      ...input,
      startsMs: input.startsMs ?? ctx.services.clock.wallMs(),
    }),
  ),

  /** Create a silence. `nodeIds` also accepts names, and `warnings` lists what matches nothing. */
  create: operatorProcedure
    .input(silenceInput)
    .mutation(({ ctx, input }) =>
      ctx.services.silences.create(
        { ...input, startsMs: input.startsMs ?? ctx.services.clock.wallMs() },
        ctx.actor,
      ),
    ),

  /** Change the end of a silence, or of each window of a recurring one. */
  extend: operatorProcedure
    .input(named.extend({ untilMs: moment }))
    .mutation(({ ctx, input }) => ctx.services.silences.extend(input.id, input.untilMs, ctx.actor)),

  /** Expire a silence. Alerts that are still firing are notified. */
  end: operatorProcedure
    .input(named)
    .mutation(({ ctx, input }) => ctx.services.silences.end(input.id, ctx.actor)),
});
