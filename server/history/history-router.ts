import { z } from 'zod';
import { historyQuery } from '@/common/admin/history-entry';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';
import { nodeRef } from '@/common/base/node-ref';
import { nodeMoment } from '@/common/fleet/node-snapshot';
import { router, viewerProcedure } from '@/server/platform/trpc/init';

const at = z.strictObject({ atMs: moment });

/** History at one-minute resolution, retained for 400 days. */
export const historyRouter = router({
  /** List the events of the fleet, a node, a service or a check, grouped by alert and deployment. */
  entries: viewerProcedure
    .input(historyQuery)
    .query(({ ctx, input }) => ctx.services.past.entries(input)),

  /** Get a snapshot of all nodes at a past time. */
  fleet: viewerProcedure.input(at).query(({ ctx, input }) => ctx.services.past.fleet(input.atMs)),

  /** Get a node's top processes at a time within the last two days; null without a sample. */
  processes: viewerProcedure
    .input(nodeMoment.required())
    .query(({ ctx, input }) => ctx.services.past.processes(input.nodeId, input.atMs)),

  /** Get compliance status at a past time. */
  compliance: viewerProcedure
    .input(at.extend({ rulesOnly: z.boolean().optional().describe('Leave out generators.') }))
    .query(({ ctx, input }) => ctx.services.past.compliance(input.atMs, input.rulesOnly)),

  /** List node changes between two times. The end defaults to now. */
  changes: viewerProcedure
    .input(z.strictObject({ fromMs: moment, toMs: moment.optional() }))
    .query(({ ctx, input }) => ctx.services.past.changes(input.fromMs, input.toMs)),

  /** List a node's changed packages, files, local parameters and kernel in the 30 minutes before a time. */
  changesBefore: viewerProcedure
    .input(nodeMoment.required())
    .query(({ ctx, input }) => ctx.services.past.changesBefore(input.nodeId, input.atMs)),

  /**
   * List what a node has that its peers do not, among those on which a check is OK. Null if it has
   * fewer than two such peers.
   */
  peers: viewerProcedure
    .input(z.strictObject({ nodeId: nodeRef, check: machineText(200, 1).optional() }))
    .query(({ ctx, input }) => ctx.services.past.peers(input)),

  /**
   * Compare two nodes, or one node at two times. Covers facts, groups, packages, parameters,
   * checks, rules and file hashes. Times default to now.
   */
  compare: viewerProcedure
    .input(z.strictObject({ left: nodeMoment, right: nodeMoment }))
    .query(({ ctx, input }) => ctx.services.past.compare(input.left, input.right)),
});
