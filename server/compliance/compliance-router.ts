import { z } from 'zod';
import { COMPLIANCE_GROUPINGS } from '@/common/domain/compliance-view';
import { fleetPause } from '@/common/domain/fleet-pause';
import { machineText } from '@/common/domain/text';
import { waiverEdit } from '@/common/domain/waiver';
import { operatorProcedure, provenOperatorProcedure, router, viewerProcedure } from '../trpc/init';

const nodeId = machineText(64, 1);
const name = machineText(200, 1);
const onNode = z.strictObject({ nodeId, rules: name });

export const complianceRouter = router({
  /** How the fleet stands with its rules, now and over 90 days; what is kept least comes first. */
  overview: viewerProcedure.query(({ ctx }) => ctx.services.compliance.overview()),

  /** The same for each pack, group or zone. */
  groups: viewerProcedure
    .input(z.strictObject({ by: z.enum(COMPLIANCE_GROUPINGS) }))
    .query(({ ctx, input }) => ctx.services.compliance.groups(input.by)),

  /** Rules and nodes; of a large fleet the 300 nodes with most that is wrong. */
  matrix: viewerProcedure.query(({ ctx }) => ctx.services.compliance.matrix()),

  /** A rule on all nodes that have it: what was expected, and what was found. */
  rule: viewerProcedure
    .input(z.strictObject({ rules: name, rule: name }))
    .query(({ ctx, input }) => ctx.services.compliance.rule(input.rules, input.rule)),

  /** What changed on a node shortly before a rule stood as it does, from here and from its own logs. */
  causes: viewerProcedure
    .input(z.strictObject({ nodeId, rules: name, rule: name }))
    .query(({ ctx, input: { nodeId, rules, rule } }) =>
      ctx.services.compliance.causes(nodeId, rules, rule),
    ),

  /** What happened to rules, newest first; `before` is the id of the last row that is shown. */
  history: viewerProcedure
    .input(
      z.strictObject({
        rules: name.optional(),
        rule: name.optional(),
        nodeId: nodeId.optional(),
        before: z
          .string()
          .regex(/^\d{1,18}$/)
          .optional(),
        limit: z.number().int().min(1).max(200).default(50),
      }),
    )
    .query(({ ctx, input }) => ctx.services.compliance.history(input)),

  /** The rules of a node with their evidence, as it told them last. */
  onNode: viewerProcedure
    .input(z.strictObject({ nodeId }))
    .query(({ ctx, input }) => ctx.services.compliance.onNode(input.nodeId)),

  /** Waivers that hold, the next to end first. */
  waivers: viewerProcedure.query(({ ctx }) => ctx.services.compliance.waivers()),

  /** Takes it that a rule is not kept, for a time: until then it is looked at, but neither counted nor enforced. */
  waive: operatorProcedure
    .input(waiverEdit)
    .mutation(({ ctx, input }) => ctx.services.compliance.waive(input, ctx.actor)),

  /** Ends a waiver now. */
  endWaiver: operatorProcedure
    .input(z.strictObject({ id: machineText(64, 1) }))
    .mutation(({ ctx, input }) => ctx.services.compliance.endWaiver(input.id, ctx.actor)),

  /** What a rule or a generator changed, by its number in the history; its node keeps it for 30 days. */
  change: operatorProcedure
    .input(z.strictObject({ nodeId, id: machineText(64, 1) }))
    .query(({ ctx, input }) => ctx.services.compliance.change(input.nodeId, input.id)),

  /** What a file of rules would change on a node now, and why it would not. */
  plan: operatorProcedure
    .input(onNode)
    .query(({ ctx, input }) => ctx.services.compliance.plan(input.nodeId, input.rules)),

  /**
   * Has a node run a file of rules now. It changes what the file's mode, the machine's owner and a
   * pause allow, and no more. Needs the extra permission `enforce`.
   */
  enforce: provenOperatorProcedure
    .input(onNode)
    .mutation(({ ctx, input }) =>
      ctx.services.compliance.enforce(input.nodeId, input.rules, ctx.actor),
    ),

  /** Whether the fleet is paused, by whom and why, and how many nodes have confirmed it. */
  killSwitch: viewerProcedure.query(({ ctx }) => ctx.services.compliance.killSwitch()),

  /** Lets no rule or generator change any node from now on; they go on looking. */
  pause: operatorProcedure
    .input(fleetPause.pick({ reason: true }))
    .mutation(({ ctx, input }) => ctx.services.compliance.pause(input.reason, ctx.actor)),

  /** Ends the pause of the fleet, and none of a single machine. Needs the extra permission `enforce`. */
  resume: provenOperatorProcedure.mutation(({ ctx }) => ctx.services.compliance.resume(ctx.actor)),

  /** The nodes whose rules stand otherwise, of those given or of all, at most twice a second. */
  watch: viewerProcedure
    .input(z.strictObject({ nodeIds: z.array(nodeId).max(200).optional() }))
    .subscription(({ ctx, input, signal }) => ctx.services.compliance.watch(input.nodeIds, signal)),
});
