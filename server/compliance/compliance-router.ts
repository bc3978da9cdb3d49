import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';
import { nodeRef } from '@/common/base/node-ref';
import { COMPLIANCE_GROUPINGS } from '@/common/compliance/compliance-view';
import { fleetPause } from '@/common/compliance/fleet-pause';
import { waiverEdit } from '@/common/compliance/waiver';
import {
  operatorProcedure,
  provenOperatorProcedure,
  router,
  viewerProcedure,
} from '@/server/platform/trpc/init';

const nodeId = nodeRef;
const name = machineText(200, 1);
const onNode = z.strictObject({ nodeId, rules: name });
const rulesOnly = z.boolean().optional().describe('Leave out generators, as the dashboard does.');
const group = machineText(128).optional().describe('Only the members of this group.');
const filter = z.strictObject({ rulesOnly, group }).optional();

export const complianceRouter = router({
  /** Get fleet compliance now and over 90 days, least compliant rules first. */
  overview: viewerProcedure
    .input(filter)
    .query(({ ctx, input }) => ctx.services.compliance.overview(input)),

  /**
   * List each node's rule results with evidence and waivers, now or at a past time. A page has 100
   * nodes; pass its `next` as `after`. Generators are left out.
   */
  evidence: viewerProcedure
    .input(z.strictObject({ atMs: moment.optional(), group, after: nodeId.optional() }))
    .query(({ ctx, input }) => ctx.services.past.evidence(input)),

  /** Get whether any rule is added, enforced or waived, beyond the built-in audit. */
  isInUse: viewerProcedure.query(({ ctx }) => ctx.services.compliance.isInUse()),

  /** Get compliance by pack, group or zone. */
  groups: viewerProcedure
    .input(z.strictObject({ by: z.enum(COMPLIANCE_GROUPINGS), rulesOnly }))
    .query(({ ctx, input }) => ctx.services.compliance.groups(input.by, input)),

  /** Get rule status by node, for the 300 least compliant nodes. */
  matrix: viewerProcedure
    .input(filter)
    .query(({ ctx, input }) => ctx.services.compliance.matrix(input)),

  /** List generators with their output paths, nodes and last change, least compliant first. */
  generators: viewerProcedure.query(({ ctx }) => ctx.services.compliance.generators()),

  /** Get a rule's expected and actual values on each node. */
  rule: viewerProcedure
    .input(z.strictObject({ rules: name, rule: name }))
    .query(({ ctx, input }) => ctx.services.compliance.rule(input.rules, input.rule)),

  /** List changes on a node shortly before a rule's state changed. */
  causes: viewerProcedure
    .input(z.strictObject({ nodeId, rules: name, rule: name }))
    .query(({ ctx, input: { nodeId, rules, rule } }) =>
      ctx.services.compliance.causes(nodeId, rules, rule),
    ),

  /** List rule events, newest first. `before` is the last ID of the previous page. */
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

  /** List a node's rules with their last reported evidence. */
  onNode: viewerProcedure
    .input(z.strictObject({ nodeId }))
    .query(({ ctx, input }) => ctx.services.compliance.onNode(input.nodeId)),

  /** List active waivers by end time. */
  waivers: viewerProcedure.query(({ ctx }) => ctx.services.compliance.waivers()),

  /** Waive a rule temporarily. It is still audited, but not scored or enforced. */
  waive: operatorProcedure
    .input(waiverEdit)
    .mutation(({ ctx, input }) => ctx.services.compliance.waive(input, ctx.actor)),

  /** End a waiver. */
  endWaiver: operatorProcedure
    .input(z.strictObject({ id: machineText(64, 1) }))
    .mutation(({ ctx, input }) => ctx.services.compliance.endWaiver(input.id, ctx.actor)),

  /** Get a change made by a rule or generator. Nodes retain changes for 30 days. */
  change: operatorProcedure
    .input(z.strictObject({ nodeId, id: machineText(64, 1) }))
    .query(({ ctx, input }) => ctx.services.compliance.change(input.nodeId, input.id)),

  /** Preview a rule file's changes on a node. */
  plan: operatorProcedure
    .input(onNode)
    .query(({ ctx, input }) => ctx.services.compliance.plan(input.nodeId, input.rules)),

  /**
   * Run a rule file on a node now. Its mode, the host's allowlist and any pause still apply.
   * Requires the `enforce` permission.
   */
  enforce: provenOperatorProcedure
    .input(onNode)
    .mutation(({ ctx, input }) =>
      ctx.services.compliance.enforce(input.nodeId, input.rules, ctx.actor),
    ),

  /**
   * Remediate one rule on a node once, even if it is audit-only. The host's allowlist, waivers and
   * pauses still apply. Requires the `enforce` permission.
   */
  fix: provenOperatorProcedure
    .input(onNode.extend({ rule: z.string().min(1).max(200) }))
    .mutation(({ ctx, input }) =>
      ctx.services.compliance.enforce(input.nodeId, input.rules, ctx.actor, input.rule),
    ),

  /** Get the fleet pause status and node confirmations. */
  killSwitch: viewerProcedure.query(({ ctx }) => ctx.services.compliance.killSwitch()),

  /** Pause all changes by rules and generators. Audits continue. */
  pause: operatorProcedure
    .input(fleetPause.pick({ reason: true }))
    .mutation(({ ctx, input }) => ctx.services.compliance.pause(input.reason, ctx.actor)),

  /** End the fleet pause. Local pauses remain. Requires the `enforce` permission. */
  resume: provenOperatorProcedure.mutation(({ ctx }) => ctx.services.compliance.resume(ctx.actor)),

  /** Stream the nodes whose rule status changed, at most twice a second. */
  watch: viewerProcedure
    .input(z.strictObject({ nodeIds: z.array(nodeId).max(200).optional() }))
    .subscription(({ ctx, input, signal }) => ctx.services.compliance.watch(input.nodeIds, signal)),
});
