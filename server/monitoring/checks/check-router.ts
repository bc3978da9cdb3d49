import { z } from 'zod';
import { RESULT_STATES } from '@/common/base/check-state';
import { machineText } from '@/common/base/machine-text';
import { nodeRef } from '@/common/base/node-ref';
import { CHECK_OUTPUT_LENGTH, itemName } from '@/common/monitoring/check';
import { CHECK_GROUPINGS, checkFilter, checkQuery } from '@/common/monitoring/check-query';
import { operatorProcedure, router, viewerProcedure } from '@/server/platform/trpc/init';

const nodeId = nodeRef;
const check = machineText(200, 1);
const output = machineText(CHECK_OUTPUT_LENGTH);
const ofNode = z.strictObject({ nodeId, check });

const submit = operatorProcedure
  .input(
    z.strictObject({ nodeId, check, state: z.enum(RESULT_STATES), output: output.default('') }),
  )
  .mutation(({ ctx, input: { nodeId, check, ...result } }) =>
    ctx.services.checks.submit(nodeId, check, result),
  );

export const checkRouter = router({
  /** List checks. The `states` and `silent` filters do not affect the counts. */
  list: viewerProcedure
    .input(checkQuery)
    .query(({ ctx, input }) => ctx.services.checks.list(input)),

  /** Count check states by check, node, group or pack. Returns up to 500 rows, or 100 nodes. */
  groups: viewerProcedure
    .input(z.strictObject({ ...checkFilter.shape, by: z.enum(CHECK_GROUPINGS) }))
    .query(({ ctx, input: { by, ...filter } }) => ctx.services.checks.groups(by, filter)),

  /** Count all checks by state. */
  counts: viewerProcedure.query(({ ctx }) => ctx.services.checks.counts()),

  /** List up to 50 failing checks of reporting nodes, most severe first. */
  problems: viewerProcedure.query(({ ctx }) => ctx.services.checks.problems()),

  /** Get a check's definitions and parameters, for the fleet or one node. */
  get: viewerProcedure
    .input(z.strictObject({ check, nodeId: nodeId.optional() }))
    .query(({ ctx, input }) => ctx.services.checks.get(input.check, input.nodeId)),

  /** List the nodes whose CPU, memory or disk usage is beyond a threshold. */
  vitals: viewerProcedure.query(({ ctx }) => ctx.services.checks.vitals()),

  /** Get a check's thresholds at each level, marking those that apply to a node. */
  thresholds: viewerProcedure
    .input(z.strictObject({ check, nodeId: nodeId.optional(), mount: machineText(512).optional() }))
    .query(({ ctx, input }) => ctx.services.thresholds.get(input.check, input.nodeId, input.mount)),

  /** List the checks and query alerts created with `packs.createCheck`. */
  custom: viewerProcedure.query(({ ctx }) => ctx.services.customChecks.list()),

  /** List the log alerts and "must be running" checks saved with `packs.saveWatch`. */
  watches: viewerProcedure.query(({ ctx }) => ctx.services.watches.list()),

  /** List a node's checks with their states over the last day. */
  onNode: viewerProcedure
    .input(z.strictObject({ nodeId }))
    .query(({ ctx, input }) => ctx.services.checks.onNode(input.nodeId)),

  /** List the events of checks, or of one `item`, newest first. `before` is the last ID of the previous page. */
  history: viewerProcedure
    .input(
      z.strictObject({
        check: check.optional(),
        nodeId: nodeId.optional(),
        item: itemName.optional(),
        before: z
          .string()
          .regex(/^\d{1,18}$/)
          .optional(),
        limit: z.number().int().min(1).max(200).default(50),
      }),
    )
    .query(({ ctx, input }) => ctx.services.checks.history(input)),

  /**
   * Get a check's availability over 1, 7, 30 and 90 days. Maintenance and missing data are counted
   * separately.
   */
  availability: viewerProcedure
    .input(z.strictObject({ check, nodeId: nodeId.optional() }))
    .query(({ ctx, input }) => ctx.services.availability.ofCheck(input.check, input.nodeId)),

  /** Get a check's states over the last day, per node. */
  spans: viewerProcedure
    .input(z.strictObject({ check, nodeIds: z.array(nodeId).max(200) }))
    .query(({ ctx, input }) => ctx.services.checks.spans(input.check, input.nodeIds)),

  /** Explain a check's state, live or from the stored evaluation. */
  explain: viewerProcedure
    .input(ofNode.extend({ item: itemName.optional() }))
    .query(({ ctx, input }) => ctx.services.checks.explain(input.nodeId, input.check, input.item)),

  /** Get the file, unit or container whose log belongs to a check or to one of its items. */
  logHints: viewerProcedure
    .input(z.strictObject({ nodeId, check: machineText(200), item: machineText(512).default('') }))
    .query(({ ctx, input }) => ctx.services.checks.logHints(input)),

  /** Run a check now. */
  run: operatorProcedure
    .input(ofNode)
    .mutation(({ ctx, input }) => ctx.services.checks.run(input.nodeId, input.check)),

  /** Stop expecting a missing service, mount, disk or container. Fails if the node is offline. */
  forgetItem: operatorProcedure
    .input(z.strictObject({ nodeId, item: itemName }))
    .mutation(({ ctx, input }) => ctx.services.checks.forgetItem(input.nodeId, input.item)),

  /** Submit a result to a passive check. Fails if the node is offline. */
  submit,
  /** @deprecated Use `checks.submit`. */
  tell: submit,

  /** Submit an OK result to a passive check. */
  heartbeat: operatorProcedure
    .input(z.strictObject({ nodeId, check, output: output.default('') }))
    .mutation(({ ctx, input: { nodeId, check, output } }) =>
      ctx.services.checks.submit(nodeId, check, { state: 'ok', output }),
    ),

  /** Stream the nodes whose checks changed, at most twice a second. */
  watch: viewerProcedure
    .input(z.strictObject({ nodeIds: z.array(nodeId).max(200).optional() }))
    .subscription(({ ctx, input, signal }) => ctx.services.checks.watch(input.nodeIds, signal)),
});
