import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { nodeRef } from '@/common/base/node-ref';
import { logTask } from '@/common/fleet/exec';
import { execStart, targetExpression } from '@/common/fleet/exec-view';
import {
  operatorProcedure,
  provenOperatorProcedure,
  router,
  viewerProcedure,
} from '@/server/platform/trpc/init';

const id = machineText(64, 1);
const { source, lines, search } = logTask.shape;

export const execRouter = router({
  /** List the active nodes that match a group expression. */
  targets: viewerProcedure
    .input(z.strictObject({ groups: targetExpression }))
    .query(({ ctx, input }) => ctx.services.exec.targets(input.groups)),

  /** List the commands that the first 50 matching nodes allow. Requires the `exec` permission. */
  allowlists: operatorProcedure
    .input(z.strictObject({ groups: targetExpression }))
    .query(({ ctx, input }) => ctx.services.exec.allowlists(input.groups, ctx.actor)),

  /** Run a command on nodes that allow it. Requires the `exec` permission. */
  start: provenOperatorProcedure
    .input(execStart)
    .mutation(({ ctx, input }) => ctx.services.exec.start(input, ctx.actor)),

  /** List this server's recent runs. Requires the `exec` permission. */
  list: operatorProcedure.query(({ ctx }) => ctx.services.exec.list(ctx.actor)),

  /** Get a run's output, grouped by identical result. Requires the `exec` permission. */
  get: operatorProcedure
    .input(z.strictObject({ id }))
    .query(({ ctx, input }) => ctx.services.exec.get(input.id, ctx.actor)),

  /** Terminate a run and skip its remaining batches. Requires the `exec` permission. */
  cancel: operatorProcedure
    .input(z.strictObject({ id }))
    .mutation(({ ctx, input }) => ctx.services.exec.cancel(input.id, ctx.actor)),

  /** Read the end of a node's log, or list its sources. Requires the `exec` permission. */
  logs: operatorProcedure
    .input(
      z.strictObject({
        nodeId: nodeRef,
        source: source.default(''),
        lines: lines.default(200),
        search: search.default(''),
      }),
    )
    .query(({ ctx, input: { nodeId, ...query } }) =>
      ctx.services.exec.logs(nodeId, query, ctx.actor),
    ),

  /** Read the log lines in an alert's evidence. Requires the `exec` permission. */
  capturedLog: operatorProcedure
    .input(
      z.strictObject({ evidenceId: z.string().regex(/^\d{1,15}$/, 'expected an evidence ID') }),
    )
    .query(({ ctx, input }) => ctx.services.exec.capturedLog(input.evidenceId, ctx.actor)),

  /** Get the status of a node's optional modules and of its zone's Raft cluster. */
  modules: viewerProcedure
    .input(z.strictObject({ nodeId: nodeRef }))
    .query(({ ctx, input }) => ctx.services.exec.modules(input.nodeId)),
});
