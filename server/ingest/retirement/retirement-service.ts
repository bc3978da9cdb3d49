import { AppError } from '@/common/base/errors';
import { formatPlural } from '@/common/base/format';
import { type MoveLine, serviceLine } from '@/common/fleet/move-lines';
import {
  heldSecretText,
  type Retirement,
  type RetirementPreview,
  type RetirementRequest,
  type RetirementStep,
  retirementLines,
} from '@/common/fleet/retirement';
import { RESTART_GRACE_MS } from '@/common/fleet/service-members';
import type { NodeService } from '@/server/fleet/nodes/node-service';
import { type MovePreviewDeps, readZoneRaft } from '@/server/fleet/zones/move-preview';
import { listZoneAgents } from '@/server/fleet/zones/zone-agent-queries';
import { createHostClient, type HostClientDeps } from '@/server/patching/host-client';
import { findGeneratorNodes, type GeneratorNode } from '@/server/patching/patch-fleet-queries';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import { type Confirmations, collectConfirmations, eventually, pause } from './confirmations';
import { findServedServices, previewRetirement } from './retirement-preview';

export interface RetirementDeps extends MovePreviewDeps, HostClientDeps {
  readonly audit: AuditService;
  readonly nodes: Pick<NodeService, 'find' | 'setDraining'>;
  readonly revoke: (nodeId: string, by: Actor) => Promise<void>;
}

export interface RetirementService {
  preview(nodeId: string, isImmediate: boolean): Promise<RetirementPreview>;
  /** @throws {AppError} NOT_FOUND; CONFLICT for an inactive node, or downtime that is not allowed */
  retire(request: RetirementRequest, by: Actor): Promise<Retirement>;
}

const LEAVE = { timeoutMs: 45_000 };

/**
 * Retires a node in the order that loses no request: load balancers and DNS drop it, its open
 * connections end, and only then does its revocation remove it from access lists.
 */
export function createRetirementService(deps: RetirementDeps): RetirementService {
  const { database, audit, nodes, ask } = deps;
  const running = new Set<string>();

  async function retire(request: RetirementRequest, by: Actor): Promise<Retirement> {
    const { nodeId } = request;
    const preview = await previewRetirement(deps, nodeId);
    const { name, secrets } = preview;
    requireNoDowntime(request, retirementLines(preview));
    const wasServing = await nodes.setDraining(nodeId, true, by);
    let drained: RetirementStep;
    let isRetired = false;
    try {
      const { step, isSafe } = await drain(deps, request, preview);
      drained = step;
      if (!isSafe && !request.force) return { name, isRetired, steps: [step], secrets: [] };
      // Without a response, its peers drop it and remove its vote once it is revoked.
      await ask(nodeId, { ask: 'leave-cluster' }, LEAVE).catch(() => undefined);
      await deps.revoke(nodeId, by);
      isRetired = true;
    } finally {
      if (wasServing && !isRetired) await nodes.setDraining(nodeId, false, by);
    }
    const target = { target: `node:${nodeId}`, targetName: name };
    const after = { toRotate: secrets.map(heldSecretText) };
    await audit.record(database, { by, action: 'node.retire', ...target, after });
    const confirmed = await Promise.all([
      confirmRaft(deps, nodeId, preview),
      confirmLists(deps, nodeId),
    ]);
    const revoked = stepOf('revoke', 'confirmed', 'Revoked. The server no longer accepts its key.');
    return { name, isRetired, steps: [drained, revoked, ...confirmed], secrets };
  }

  return {
    preview: (nodeId, isImmediate) => previewRetirement(deps, nodeId, isImmediate),

    async retire(request, by) {
      if (running.has(request.nodeId))
        throw new AppError('CONFLICT', 'This node is already being retired.');
      running.add(request.nodeId);
      try {
        return await retire(request, by);
      } finally {
        running.delete(request.nodeId);
      }
    },
  };
}

function requireNoDowntime({ allowDowntime }: RetirementRequest, lines: readonly MoveLine[]): void {
  const critical = lines.filter(({ kind }) => kind === 'critical').map(({ text }) => text);
  if (allowDowntime || critical.length === 0) return;
  throw new AppError(
    'CONFLICT',
    `${critical.join(' ')} The node was not retired. Add a replacement first, or allow the downtime (--allow-downtime).`,
  );
}

function stepOf(
  step: RetirementStep['step'],
  status: RetirementStep['status'],
  text: string,
  pending: RetirementStep['pending'] = [],
): RetirementStep {
  return { step, status, text, pending };
}

/** As in a patch run, a node that cannot be asked does not hold up the drain. */
async function drain(
  deps: RetirementDeps,
  request: RetirementRequest,
  { name, zone }: RetirementPreview,
): Promise<{ step: RetirementStep; isSafe: boolean }> {
  const { database, clock, nodes } = deps;
  const { nodeId } = request;
  const hosts = createHostClient(deps);
  const isConnected = await hosts.isReachable(nodeId);
  const readers = (await findGeneratorNodes(database)).filter(({ id }) => id !== nodeId);
  const hasApplied = async (): Promise<boolean> => {
    const { appliedRevision, desiredRevision } = await nodes.find(nodeId);
    return appliedRevision >= desiredRevision;
  };
  const [isAnnounced, files] = await Promise.all([
    isConnected && eventually(clock, hasApplied),
    collectConfirmations(clock, readers, {
      needed: 'patching',
      ask: (id) => hosts.syncGenerators(id, { nodeId, isDraining: true, ignore: [] }),
      // A host whose agent has just been stopped is still listed.
      extraMs: isConnected ? 0 : RESTART_GRACE_MS,
    }),
  ]);
  const silent = isConnected && !isAnnounced ? [{ name, reason: 'it has not announced it' }] : [];
  const failed = [...silent, ...files.failed];
  const isSafe = failed.length === 0;
  if (isSafe || request.force) {
    if (isConnected || readers.length > 0) await pause(clock, request.drainMs);
    const services = await findServedServices(database, nodeId, clock.wallMs());
    const lines = services.map((service) => serviceLine(service, zone));
    requireNoDowntime(request, lines);
  }
  return { step: drainStep({ ...files, failed }, isConnected), isSafe };
}

function drainStep(
  { confirmed, failed, unasked }: Confirmations,
  isConnected: boolean,
): RetirementStep {
  const pending = [...failed, ...unasked];
  const lead = isConnected ? '' : 'The node is not connected, so it could not be drained. ';
  if (pending.length > 0) {
    const text = `${lead}Not confirmed: load balancers may still send it requests.`;
    return stepOf('drain', 'unconfirmed', text, pending);
  }
  const files =
    confirmed === 0
      ? 'No other node generates files.'
      : `${formatPlural(confirmed, 'node')} with generated files confirmed the change.`;
  return isConnected
    ? stepOf('drain', 'confirmed', `Drained. ${files}`)
    : stepOf('drain', 'skipped', lead.trim());
}

async function confirmRaft(
  deps: RetirementDeps,
  nodeId: string,
  { zone, raft }: RetirementPreview,
): Promise<RetirementStep> {
  if (raft === null) return stepOf('raft', 'skipped', 'It was not a Raft voter.');
  let voters = 0;
  const isRemoved = await eventually(deps.clock, async () => {
    const status = await readZoneRaft(deps, zone);
    voters = status?.voters.length ?? 0;
    return Boolean(status?.leader && status.voters.every(({ id }) => id !== nodeId));
  });
  return isRemoved
    ? stepOf(
        'raft',
        'confirmed',
        `No longer a Raft voter. Zone ${zone} has a leader and ${formatPlural(voters, 'voter')}.`,
      )
    : stepOf(
        'raft',
        'unconfirmed',
        `Not confirmed: it may still be a Raft voter. Run "opsbro raft state" on a node of zone ${zone}.`,
      );
}

async function confirmLists(deps: RetirementDeps, nodeId: string): Promise<RetirementStep> {
  const { database, clock, ask } = deps;
  const withDns = (await listZoneAgents(database, clock.wallMs()))
    .filter(({ applied }) => applied?.dns.state === 'running')
    .map((agent): GeneratorNode => ({ ...agent, isGone: !agent.isLive }));
  const all = [...withDns, ...(await findGeneratorNodes(database))];
  const readers = [...new Map(all.map((node) => [node.id, node])).values()];
  if (readers.length === 0)
    return stepOf('lists', 'skipped', 'No node reports DNS or generated files.');
  const { confirmed, failed, unasked } = await collectConfirmations(clock, readers, {
    needed: 'enrolled-members',
    ask: async (id) => String(await ask(id, { ask: 'sync-revocation', nodeId })),
  });
  const pending = [...failed, ...unasked];
  const text = `Removed from DNS and generated files on ${confirmed} of ${formatPlural(readers.length, 'node')}.`;
  return stepOf('lists', pending.length === 0 ? 'confirmed' : 'unconfirmed', text, pending);
}
