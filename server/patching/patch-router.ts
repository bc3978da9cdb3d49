import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { targetExpression } from '@/common/fleet/exec-view';
import { patchPlan } from '@/common/patching/patch-run';
import {
  enforcerProcedure,
  operatorProcedure,
  router,
  viewerProcedure,
} from '@/server/platform/trpc/init';

const ofRun = z.strictObject({
  id: z
    .int()
    .min(1)
    .max(2 ** 31 - 1),
});
const ofHost = ofRun.extend({ /** A node ID or name. */ node: machineText(255, 1) });

/** Patch runs: package updates, reboots and agent upgrades, in waves. */
export const patchRouter = router({
  /** List nodes with their numbers of pending updates. `inventory.list` lists them by package. */
  pending: viewerProcedure
    .input(z.strictObject({ targets: targetExpression.default('*') }))
    .query(({ ctx, input }) => ctx.services.patches.pending(input.targets)),

  /** Preview the hosts, order and packages of a run. */
  preview: operatorProcedure
    .input(patchPlan)
    .query(({ ctx, input }) => ctx.services.patches.preview(input, ctx.actor)),

  /** Start a run, or schedule it if it has a window. Requires the `enforce` permission. */
  start: enforcerProcedure
    .input(patchPlan)
    .mutation(({ ctx, input }) => ctx.services.patches.start(input, ctx.actor)),

  /** List schedules and open runs, then recent runs. */
  list: viewerProcedure.query(({ ctx }) => ctx.services.patches.list()),

  /** Get a run with the status of each host. */
  get: viewerProcedure.input(ofRun).query(({ ctx, input }) => ctx.services.patches.get(input.id)),

  /** Get a host's changed packages and output. */
  host: viewerProcedure
    .input(ofHost)
    .query(({ ctx, input }) => ctx.services.patches.host(input.id, input.node)),

  /** Cancel a run or schedule. No installation, restart or reboot starts afterwards. */
  cancel: operatorProcedure
    .input(ofRun)
    .mutation(({ ctx, input }) => ctx.services.patches.cancel(input.id, ctx.actor)),

  /** Resume a stopped run that has no failed host. Requires the `enforce` permission. */
  resume: enforcerProcedure
    .input(ofRun)
    .mutation(({ ctx, input }) => ctx.services.patches.resume(input.id, ctx.actor)),

  /** Repeat a failed host's turn and continue the run. Requires the `enforce` permission. */
  retry: enforcerProcedure
    .input(ofHost)
    .mutation(({ ctx, input }) => ctx.services.patches.retry(input.id, input.node, ctx.actor)),

  /** Return a failed host to service without verification. Requires the `enforce` permission. */
  release: enforcerProcedure
    .input(ofHost)
    .mutation(({ ctx, input }) => ctx.services.patches.release(input.id, input.node, ctx.actor)),
});
