import { tracked } from '@trpc/server';
import { z } from 'zod';
import { nodeRef, sourceRef } from '@/common/base/node-ref';
import { catalogueQuery, exploreQuery } from '@/common/metrics/explore';
import { describeFunctions } from '@/common/metrics/graphite/function-table';
import { rangeQuery, seriesSelector } from '@/common/metrics/range';
import { sentSamples } from '@/common/metrics/sent-samples';
import { storedQuery } from '@/common/metrics/stored-samples';
import {
  adminProcedure,
  operatorProcedure,
  router,
  viewerProcedure,
} from '@/server/platform/trpc/init';
import { requestNodeSamples } from './node-samples';
import { batchOf } from './prometheus/series-batch';
import { promqlInstant, promqlRange, queryInstant, queryRange } from './prometheus/typed-queries';

const RULE_FILE_LENGTH_MAX = 262_144;
const nodeId = sourceRef;

export const metricRouter = router({
  /** Query series over a time range, in buckets. */
  range: viewerProcedure
    .input(rangeQuery)
    .query(({ ctx, input }) => ctx.services.metrics.range(input)),

  /** Evaluate a PromQL expression at one time. */
  instantQuery: viewerProcedure
    .input(promqlInstant)
    .query(({ ctx: { services }, input, signal }) =>
      queryInstant(
        services.prometheus.forRequest(signal),
        input.query,
        input.atMs ?? services.clock.wallMs(),
      ),
    ),

  /** Evaluate a PromQL expression at each step of a time range. */
  rangeQuery: viewerProcedure
    .input(promqlRange)
    .query(({ ctx, input, signal }) =>
      queryRange(ctx.services.prometheus.forRequest(signal), input),
    ),

  /** List a node's series with their latest samples. */
  rows: viewerProcedure
    .input(z.strictObject({ nodeId }))
    .query(({ ctx, input }) => ctx.services.metrics.rows(input.nodeId)),

  /** Read the last day's raw samples from a node's local store. */
  detail: viewerProcedure
    .input(z.strictObject({ nodeId: nodeRef, ...storedQuery.shape }))
    .query(({ ctx, input: { nodeId: asked, ...query } }) =>
      requestNodeSamples(ctx.services.requests.ask, asked, query),
    ),

  /** List the metrics and labels of a group set. */
  catalogue: viewerProcedure
    .input(catalogueQuery)
    .query(({ ctx, input }) => ctx.services.explore.catalogue(input)),

  /** Evaluate Graphite targets across nodes. */
  chart: viewerProcedure
    .input(exploreQuery)
    .query(({ ctx, input, signal }) => ctx.services.explore.chart(input, signal)),

  /** List the supported Graphite functions. */
  functions: viewerProcedure.query(() => describeFunctions()),

  /** List the deployed alerting and recording rules with their last evaluation. */
  rules: viewerProcedure.query(({ ctx }) => ctx.services.queryRules.list()),

  /** Evaluate a Prometheus rule file once, without storing anything. */
  previewRules: viewerProcedure
    .input(z.strictObject({ text: z.string().max(RULE_FILE_LENGTH_MAX) }))
    .query(({ ctx, input }) => ctx.services.queryRules.preview(input.text)),

  /** Write samples. They are stored under the token's name. */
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

  /** Copy the next part of the stored history to VictoriaMetrics. Repeat until `isDone`. */
  copyHistory: adminProcedure
    .input(z.strictObject({ restart: z.boolean().default(false) }))
    .mutation(({ ctx, input }) => ctx.services.metrics.copyHistory(input.restart)),

  /** Stream live samples. */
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
