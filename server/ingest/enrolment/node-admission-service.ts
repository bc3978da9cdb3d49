import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { EnrolmentChange, WaitingNodes } from '@/common/fleet/enrolment';
import type { TimelineEntry, TimelineKind } from '@/common/fleet/timeline';
import type { Database, Sql } from '@/server/db/database';
import {
  deleteNode,
  requestKeyRotation,
  saveAdmission,
  saveTickets,
} from '@/server/fleet/nodes/admission-store';
import { type RevokeKeysDeps, rotateKeysOf } from '@/server/fleet/zones/revoke-node-keys';
import type { SampleStore } from '@/server/metrics/storage/sample-store';
import type { Actor } from '@/server/platform/actor';
import type { Bus } from '@/server/platform/live/bus';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';
import { type NodeRecord, nodeOfId } from '../node-identity-queries';
import { waitingNodes } from './waiting-nodes';

export interface NodeAdmissionDeps extends RevokeKeysDeps {
  readonly database: Database;
  readonly entries: TimelineStore;
  readonly samples: Pick<SampleStore, 'forget'>;
  readonly bus: Bus;
  readonly clock: Clock;
}

type Author = Actor | `agent:${string}`;

const UNINSTALLED = 'its agent was uninstalled';

/** Admits and blocks nodes. Every action ends the node's sessions within a second. */
export function createNodeAdmissionService(deps: NodeAdmissionDeps) {
  return { ...admissionOf(deps), ...identityOf(deps) };
}

function admissionOf(deps: NodeAdmissionDeps) {
  return {
    waiting: (): Promise<WaitingNodes> => waitingNodes(deps.database),

    /** @throws {AppError} NOT_FOUND; CONFLICT unless the node is pending */
    approve: (nodeId: string, by: Actor) =>
      change(deps, nodeId, by, {
        from: ['pending'],
        action: 'node.approve',
        kind: 'node-approved',
        what: 'enrolled',
        text: 'was approved',
        reason: 'the node was approved',
        apply: (sql) => setAdmission(sql, deps, nodeId, { admission: 'active', reason: '' }),
      }),

    /** @throws {AppError} NOT_FOUND; CONFLICT unless the node is pending */
    refuse: (nodeId: string, by: Actor) =>
      change(deps, nodeId, by, {
        from: ['pending'],
        action: 'node.refuse',
        kind: 'node-refused',
        what: 'refused',
        text: 'was rejected',
        reason: 'the node was rejected',
        apply: (sql) =>
          setAdmission(sql, deps, nodeId, {
            admission: 'revoked',
            reason: `rejected by ${by.user.name}`,
          }),
      }),

    /** @throws {AppError} NOT_FOUND; CONFLICT if the node is already revoked */
    revoke: (nodeId: string, by: Actor) =>
      change(deps, nodeId, by, {
        from: ['active', 'pending', 'quarantined'],
        action: 'node.revoke',
        kind: 'node-revoked',
        what: 'revoked',
        text: 'was revoked',
        reason: 'the node was revoked',
        async apply(sql, node) {
          await changeKeys(sql, deps, node, by);
          const reason = `revoked by ${by.user.name}`;
          await setAdmission(sql, deps, nodeId, { admission: 'revoked', reason });
        },
      }),

    /**
     * Revokes a node at the request of its own agent.
     * @param holder the requesting session, which stays open for the response
     * @throws {AppError} CONFLICT unless the node is active
     */
    retire: (nodeId: string, holder: string) =>
      change(deps, nodeId, `agent:${nodeId}`, {
        from: ['active'],
        action: 'node.revoke',
        kind: 'node-revoked',
        what: 'revoked',
        text: `was revoked: ${UNINSTALLED}`,
        reason: 'the node was revoked',
        holder,
        async apply(sql, node) {
          await changeKeys(sql, deps, node, `agent:${nodeId}`);
          await setAdmission(sql, deps, nodeId, { admission: 'revoked', reason: UNINSTALLED });
        },
      }),
  };
}

function identityOf(deps: NodeAdmissionDeps) {
  const { samples } = deps;

  return {
    /**
     * Selects the host that keeps a duplicate identity.
     * @param duplicate the ID of one of the conflicting hosts
     * @throws {AppError} NOT_FOUND; CONFLICT unless the node is quarantined
     */
    settle: (nodeId: string, duplicate: string, by: Actor) =>
      change(deps, nodeId, by, {
        from: ['quarantined'],
        action: 'node.settle',
        kind: 'node-settled',
        what: 'settled',
        text: 'was readmitted after an identity conflict',
        reason: 'the identity conflict was resolved',
        after: { claimant: duplicate },
        async apply(sql, node) {
          await resolveIdentityConflict(sql, node, duplicate);
          // The rejected hosts still hold the node's keys.
          await changeKeys(sql, deps, node, by);
          await setAdmission(sql, deps, nodeId, { admission: 'active', reason: '' });
        },
      }),

    /** @throws {AppError} NOT_FOUND; CONFLICT unless the node is active */
    askNewKey: (nodeId: string, by: Actor) =>
      change(deps, nodeId, by, {
        from: ['active'],
        action: 'node.ask-new-key',
        kind: 'node-edited',
        what: 'key-asked',
        text: 'was asked to rotate its key',
        reason: 'key rotation requested',
        async apply(sql) {
          // A pending key stays valid, because the agent may have discarded the previous one.
          await requestKeyRotation(sql, nodeId);
        },
      }),

    /**
     * Deletes a node and its data. Its agent can no longer authenticate.
     * @throws {AppError} NOT_FOUND
     */
    async remove(nodeId: string, by: Actor): Promise<void> {
      await change(deps, nodeId, by, {
        from: ['active', 'pending', 'quarantined', 'revoked'],
        action: 'node.remove',
        kind: 'node-removed',
        what: 'removed',
        text: '',
        reason: 'the node was removed',
        async apply(sql, node) {
          await changeKeys(sql, deps, node, by);
          await deleteNode(sql, nodeId, deps.clock.wallMs());
        },
      });
      samples.forget(nodeId);
    },
  };
}

interface Change {
  /** The states that allow this action. */
  readonly from: readonly NodeRecord['admission'][];
  readonly action: string;
  readonly kind: TimelineKind;
  /** The event for enrolment pages. */
  readonly what: EnrolmentChange;
  /** The timeline text after the node's name; empty for a deleted node. */
  readonly text: string;
  /** The reason sent to the agent when its session ends. */
  readonly reason: string;
  /** A session that the change does not end. */
  readonly holder?: string;
  readonly after?: object;
  apply(sql: Sql, node: NodeRecord): Promise<void>;
}

async function change(
  deps: NodeAdmissionDeps,
  nodeId: string,
  by: Author,
  wanted: Change,
): Promise<void> {
  const { database, bus } = deps;
  const { node, timeline } = await database.transaction(async (sql) => {
    const found = await nodeOfId(sql, nodeId);
    if (found === undefined) throw new AppError('NOT_FOUND', `Node ${nodeId} not found.`);
    if (found.isDevice && wanted.kind !== 'node-removed')
      throw new AppError('CONFLICT', `${found.name} is an SNMP device and has no agent or key.`);
    if (!wanted.from.includes(found.admission)) {
      throw new AppError(
        'CONFLICT',
        `${found.name} is now ${found.admission}. Reload and try again.`,
      );
    }
    await wanted.apply(sql, found);
    return { node: found, timeline: await writeDown(sql, deps, found, { by, ...wanted }) };
  });
  const { name, enrolmentTokenId: tokenId } = node;
  for (const entry of timeline) bus.publish({ kind: 'timeline', entry });
  bus.publish({
    kind: 'agent-session',
    nodeId,
    holder: wanted.holder ?? '',
    reason: wanted.reason,
  });
  bus.publish({ kind: 'node', nodeId });
  bus.publish({ kind: 'zones', nodeId: '' });
  bus.publish({ kind: 'enrolment', what: wanted.what, nodeId, name, tokenId });
}

/** Devices, and nodes that were never admitted or are already revoked hold no active key. */
async function changeKeys(
  sql: Sql,
  deps: NodeAdmissionDeps,
  { id, admission, isDevice }: NodeRecord,
  by: Author,
): Promise<void> {
  const hasKeys = !isDevice && (admission === 'active' || admission === 'quarantined');
  if (hasKeys) await rotateKeysOf(sql, deps, { id, by, nowMs: deps.clock.wallMs() });
}

async function writeDown(
  sql: Sql,
  { audit, entries, clock }: NodeAdmissionDeps,
  { id, name, admission }: NodeRecord,
  { by, action, kind, text, after }: Change & { readonly by: Author },
): Promise<readonly TimelineEntry[]> {
  await audit.record(sql, {
    by,
    action,
    target: `node:${id}`,
    targetName: name,
    before: { admission },
    ...(after === undefined ? {} : { after }),
  });
  const isGone = kind === 'node-removed';
  const about = isGone ? { nodeId: null, text: `removed the node ${name}` } : { nodeId: id, text };
  const actor = typeof by === 'string' ? 'agent' : by.user.name;
  return entries.add(sql, [{ ...about, atMs: clock.wallMs(), kind, actor }]);
}

async function setAdmission(
  sql: Sql,
  { clock }: NodeAdmissionDeps,
  nodeId: string,
  { admission, reason }: { admission: NodeRecord['admission']; reason: string },
): Promise<void> {
  await saveAdmission(sql, { nodeId, admission, reason, at: new Date(clock.wallMs()) });
}

/**
 * Assigns the identity to the chosen host. The others are remembered and instructed to create new
 * identities, so that the conflict does not recur.
 * @throws {AppError} NOT_FOUND for an unknown claimant
 */
async function resolveIdentityConflict(
  sql: Sql,
  { id, claimants }: NodeRecord,
  duplicate: string,
): Promise<void> {
  const chosen = claimants.find((one) => one.id === duplicate);
  if (chosen === undefined) {
    throw new AppError('NOT_FOUND', `Host ${duplicate} is not part of this identity conflict.`);
  }
  const others = claimants
    .filter((one) => one !== chosen)
    .map((one) => ({ ...one, isRejected: true }));
  const [ticket = null, next = null] = chosen.tickets.map(
    (hex) => new Uint8Array(Buffer.from(hex, 'hex')),
  );
  await saveTickets(sql, {
    id,
    ticket: emptyAsNull(ticket),
    next,
    duplicates: others,
  });
}

/** The ticket is empty if the agent was cloned before receiving one. */
function emptyAsNull(ticket: Uint8Array | null): Uint8Array | null {
  return ticket?.length === 0 ? null : ticket;
}
