import { tracked } from '@trpc/server';
import { z } from 'zod';
import { catalogueQuery, exploreQuery } from '@/common/domain/explore';
import { rangeQuery, seriesSelector } from '@/common/domain/range';
import { sentSamples } from '@/common/domain/sent-samples';
import { storedQuery } from '@/common/domain/stored-samples';
import { machineText } from '@/common/domain/text';
import { describeFunctions } from '@/common/graphite/function-table';
import { batchOf } from '../prometheus/series-batch';
import { operatorProcedure, router, viewerProcedure } from '../trpc/init';
import { askNodeSamples } from './node-samples';

const nodeId = machineText(64, 1);

export const metricRouter = router({
  /** Series over a stretch of time, in as many buckets as a chart has room for. */
  range: viewerProcedure
    .input(rangeQuery)
    .query(({ ctx, input }) => ctx.services.metrics.range(input)),

  /** Every series of a node with its last sample. */
  rows: viewerProcedure
    .input(z.strictObject({ nodeId }))
    .query(({ ctx, input }) => ctx.services.metrics.rows(input.nodeId)),

  /** Samples that a node keeps itself: the last day as measured, whether or not it arrived here. */
  detail: viewerProcedure
    .input(z.strictObject({ nodeId, ...storedQuery.shape }))
    .query(({ ctx, input: { nodeId: asked, ...query } }) =>
      askNodeSamples(ctx.services.questions.ask, asked, query),
    ),

  /** The metrics that the nodes of a group set have, with their labels. */
  catalogue: viewerProcedure
    .input(catalogueQuery)
    .query(({ ctx, input }) => ctx.services.explore.catalogue(input)),

  /** Series of many nodes, worked out in Graphite's language, in as many buckets as there is room for. */
  chart: viewerProcedure
    .input(exploreQuery)
    .query(({ ctx, input }) => ctx.services.explore.chart(input)),

  /** The functions of that language, as Graphite describes them. */
  functions: viewerProcedure.query(() => describeFunctions()),

  /** Takes in samples of a script, which stand below the name of its token; see remote write too. */
  write: operatorProcedure.input(sentSamples).mutation(({ ctx, input }) =>
    ctx.services.received.take(
      batchOf(
        input.series.map(({ labels, samples }) => ({
          labels: Object.entries(labels),
          times: samples.map(([atMs]) => atMs),
          values: samples.map(([, value]) => value),
        })),
      ),
      ctx.actor,
    ),
  ),

  /** Samples as they arrive. */
  watch: viewerProcedure
    .input(
      z.strictObject({
        nodeId,
        select: z.array(seriesSelector).min(1).max(64),
        lastEventId: z.string().nullish(),
      }),
    )
    .subscription(async function* ({ ctx, input, signal }) {
      const arriving = ctx.services.metrics.watch(input.nodeId, input.select, signal);
      for await (const samples of arriving) yield tracked(String(samples.atMs), samples);
    }),
});
