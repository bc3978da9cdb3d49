import { z } from 'zod';
import { nodeRef } from '@/common/base/node-ref';
import { zoneName } from '@/common/fleet/member';
import { zoneEdit } from '@/common/fleet/zone';
import { provenAdminProcedure, router, viewerProcedure } from '@/server/platform/trpc/init';

const named = z.strictObject({ name: zoneName });
const move = z.strictObject({ nodeId: nodeRef, zone: zoneName });
const switched = named.extend({ isOn: z.boolean() });

export const zoneRouter = router({
  /** List zones with node counts, the status of their switches and key rotation progress. */
  list: viewerProcedure.query(({ ctx }) => ctx.services.zones.list()),

  /** Create a zone. */
  create: provenAdminProcedure
    .input(zoneEdit)
    .mutation(({ ctx, input }) => ctx.services.zones.create(input, ctx.actor)),

  /** Update a zone's note and parent. */
  edit: provenAdminProcedure
    .input(zoneEdit)
    .mutation(({ ctx, input }) => ctx.services.zones.edit(input, ctx.actor)),

  /** Delete a zone. Its keys and secrets cannot be restored. */
  remove: provenAdminProcedure
    .input(named)
    .mutation(({ ctx, input }) => ctx.services.zones.remove(input.name, ctx.actor)),

  /** Enable or disable gossip by distributing or withdrawing the zone key. */
  switchGossip: provenAdminProcedure
    .input(switched)
    .mutation(({ ctx, input }) =>
      ctx.services.zones.switchGossip(input.name, input.isOn, ctx.actor),
    ),

  /** Enable or disable DNS on the zone's nodes. A host's own `dns.enabled` takes precedence. */
  switchDns: provenAdminProcedure
    .input(switched)
    .mutation(({ ctx, input }) =>
      ctx.services.zones.switchModule(input.name, 'dns', input.isOn, ctx.actor),
    ),

  /** Enable Raft and create the zone's cluster if it never had one, or disable it and keep its data. */
  switchRaft: provenAdminProcedure
    .input(switched)
    .mutation(({ ctx, input }) =>
      ctx.services.zones.switchModule(input.name, 'raft', input.isOn, ctx.actor),
    ),

  /** Rotate the zone key: distribute, activate, retire. Each step waits for all agents. */
  rotateKey: provenAdminProcedure
    .input(named)
    .mutation(({ ctx, input }) => ctx.services.zones.rotateKey(input.name, ctx.actor)),

  /** Advance a key rotation without waiting for unconfirmed agents. */
  forceKey: provenAdminProcedure
    .input(named)
    .mutation(({ ctx, input }) => ctx.services.zones.forceKey(input.name, ctx.actor)),

  /** Preview the effect of moving a node on its zone's Raft quorum and services. */
  previewMove: viewerProcedure
    .input(move)
    .query(({ ctx, input }) => ctx.services.zones.previewMove(input.nodeId, input.zone)),

  /** Move a node to another zone and replace its keys. Warns if the host sets its own zone. */
  moveNode: provenAdminProcedure
    .input(move)
    .mutation(({ ctx, input }) => ctx.services.zones.moveNode(input.nodeId, input.zone, ctx.actor)),
});
