import { z } from 'zod';
import { nodeRef } from '@/common/base/node-ref';
import { IMPORT_TEXT_LENGTH_MAX } from '@/common/monitoring/import-limits';
import { monitorName, monitorNames } from '@/common/monitoring/monitor';
import {
  monitorEdit,
  monitorQuery,
  monitorTest,
  secretValues,
} from '@/common/monitoring/monitor-input';
import { operatorProcedure, router, viewerProcedure } from '@/server/platform/trpc/init';

/** A service's name, or the ID of its role. */
const serviceRef = z.string().min(1).max(200);

export const monitorRouter = router({
  /** List monitors with their status and uptime. */
  list: viewerProcedure.query(({ ctx }) => ctx.services.monitors.list(ctx.actor)),

  /** List one page of the monitors that match a filter, worst first. */
  page: viewerProcedure
    .input(monitorQuery)
    .query(({ ctx, input }) => ctx.services.monitors.page(input, ctx.actor)),

  /** Get a monitor with its outages and silences. */
  get: viewerProcedure
    .input(z.strictObject({ name: monitorName }))
    .query(({ ctx, input }) => ctx.services.monitors.get(input.name, ctx.actor)),

  /** List the monitors that would lack a probing node without this node. */
  dependingOn: viewerProcedure
    .input(z.strictObject({ nodeId: nodeRef }))
    .query(({ ctx, input }) => ctx.services.monitors.dependingOn(input.nodeId)),

  /** Add monitors from lines or CSV, unless a line is invalid. From the JSON of Uptime Kuma or Healthchecks, add those that are supported, and for an admin also the channels. */
  import: operatorProcedure
    .input(
      z.strictObject({
        text: z.string().max(IMPORT_TEXT_LENGTH_MAX),
        dryRun: z.boolean().default(false),
      }),
    )
    .mutation(({ ctx, input }) =>
      ctx.services.monitors.import(input.text, input.dryRun, ctx.actor),
    ),

  /** Pause or resume monitors. */
  setPaused: operatorProcedure
    .input(z.strictObject({ names: monitorNames, paused: z.boolean() }))
    .mutation(({ ctx, input }) =>
      ctx.services.monitors.setPaused(input.names, input.paused, ctx.actor),
    ),

  /** Store secrets for a monitor's current request. They cannot be read back. A replaced secret cannot be restored. */
  setSecrets: operatorProcedure
    .input(z.strictObject({ name: monitorName, secrets: secretValues }))
    .mutation(({ ctx, input }) =>
      ctx.services.monitors.setSecrets(input.name, input.secrets, ctx.actor),
    ),

  /** Remove several monitors. For 30 days, a rollback restores their URLs, secrets and history. */
  removeMany: operatorProcedure
    .input(z.strictObject({ names: monitorNames }))
    .mutation(({ ctx, input }) => ctx.services.monitors.remove(input.names, ctx.actor)),

  /** Create a monitor, or update it if `replace` is set. */
  save: operatorProcedure
    .input(monitorEdit)
    .mutation(({ ctx, input }) => ctx.services.monitors.save(input, ctx.actor)),

  /** Remove a monitor. For 30 days, a rollback restores its URL, secrets and history. */
  remove: operatorProcedure
    .input(z.strictObject({ name: monitorName }))
    .mutation(({ ctx, input }) => ctx.services.monitors.remove([input.name], ctx.actor)),

  /** List how other nodes reach each member of a service. */
  reachability: viewerProcedure
    .input(z.strictObject({ service: serviceRef }))
    .query(({ ctx, input }) => ctx.services.reachability.list(input.service)),

  /** Accept how a service's member responds now. Its alert closes, and the probes learn again. */
  forgetReachability: operatorProcedure
    .input(z.strictObject({ service: serviceRef, nodeId: nodeRef }))
    .mutation(({ ctx, input }) =>
      ctx.services.reachability.forget(input.service, input.nodeId, ctx.actor),
    ),

  /** Probe a target once, without saving anything. */
  test: operatorProcedure
    .input(monitorTest)
    .mutation(({ ctx, input }) => ctx.services.monitors.test(input, ctx.actor)),
});
