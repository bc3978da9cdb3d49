import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { nodeRef } from '@/common/base/node-ref';
import { DASHBOARD_TEXT_MAX, dashboardName, targetPanel } from '@/common/metrics/dashboard-view';
import { operatorProcedure, router, viewerProcedure } from '@/server/platform/trpc/init';

const named = z.strictObject({ name: dashboardName });

export const dashboardRouter = router({
  /** List custom and pack dashboards with node counts. */
  list: viewerProcedure.query(({ ctx }) => ctx.services.dashboards.list()),

  /** List the dashboards that apply to a node. */
  ofNode: viewerProcedure
    .input(z.strictObject({ nodeId: nodeRef }))
    .query(({ ctx, input }) => ctx.services.dashboards.ofNode(input.nodeId)),

  /** Get a dashboard. */
  get: viewerProcedure
    .input(z.strictObject({ id: machineText(200, 1) }))
    .query(({ ctx, input }) => ctx.services.dashboards.get(input.id)),

  /** Save a custom dashboard as YAML. Panels may also have `targets`. */
  save: operatorProcedure
    .input(named.extend({ text: machineText(DASHBOARD_TEXT_MAX, 1) }))
    .mutation(({ ctx, input }) =>
      ctx.services.dashboards.own.save(input.name, input.text, ctx.actor),
    ),

  /** Append a panel, creating the dashboard if needed. `title` is used only for a new one. */
  addPanel: operatorProcedure
    .input(
      named.extend({ panel: targetPanel, title: z.string().trim().min(1).max(120).optional() }),
    )
    .mutation(({ ctx, input }) =>
      ctx.services.dashboards.own.addPanel(input.name, input.panel, ctx.actor, input.title),
    ),

  /** Delete a custom dashboard. This cannot be undone. */
  remove: operatorProcedure
    .input(named)
    .mutation(({ ctx, input }) => ctx.services.dashboards.own.remove(input.name, ctx.actor)),
});
