import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { nodeIdOf } from '@/common/node/node-id';
import {
  type Enrolled,
  type EnrolmentFacts,
  type EnrolmentRequest,
  enrolmentFacts,
} from '@/common/protocol/enrolment';
import type { Database, Sql } from '@/server/db/database';
import { addEnrolledNode } from '@/server/fleet/nodes/admission-store';
import { isWithin, parseAddressRange } from '@/server/platform/address-range';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';
import { nodeOfKey } from '../node-identity-queries';
import { consumeToken, findToken, type TokenRow } from './enrolment-token-store';
import type { RejectionLog } from './rejection-log';

export interface AdmitNodeDeps {
  readonly database: Database;
  readonly audit: AuditService;
  readonly entries: TimelineStore;
  readonly refusals: RejectionLog;
  readonly bus: Bus;
  readonly clock: Clock;
}

export interface NodeAdmitter {
  /**
   * Enrols a node. Repeating the same key returns the same node without using up the token.
   * @param check throws unless the request is signed by both the node's key and the given key
   * @throws {AppError} FORBIDDEN with the reason for an invalid join string; INVALID
   */
  admit(
    request: EnrolmentRequest,
    address: string,
    check: (tokenKey: Uint8Array) => void,
  ): Promise<Enrolled>;
}

interface Newcomer {
  readonly request: EnrolmentRequest;
  readonly facts: EnrolmentFacts;
  readonly token: TokenRow;
  readonly address: string;
}

export function createNodeAdmitter(deps: AdmitNodeDeps): NodeAdmitter {
  const { database, refusals } = deps;

  return {
    async admit(request, address, check) {
      const facts = factsOf(request.factsJson);
      const { tokenId } = request;
      const token = await findToken(database, tokenId);
      if (token === undefined) {
        await refusals.countUnknownToken();
        throw refused('unknown token');
      }
      try {
        check(token.publicKey);
        checkAddress(token, address);
        return await enter(deps, { request, facts, token, address });
      } catch (error) {
        if (!AppError.is(error) || error.code === 'BUSY') throw error;
        const { hostname } = facts;
        await refusals.note({ tokenId, address, hostname, reason: error.message });
        throw error;
      }
    },
  };
}

async function enter(deps: AdmitNodeDeps, newcomer: Newcomer): Promise<Enrolled> {
  const { database, bus, clock } = deps;
  const now = new Date(clock.wallMs());
  const done = await database.transaction(async (sql) => {
    const known = await nodeOfKey(sql, newcomer.request.publicKey);
    if (known !== undefined) {
      if (known.admission === 'active' || known.admission === 'pending') {
        return { nodeId: known.id, admission: known.admission, timeline: [] };
      }
      throw new AppError(
        'FORBIDDEN',
        `This node is blocked (${known.admissionReason || known.admission}): run "opsbro agent rekey" first.`,
      );
    }
    if (!(await consumeToken(sql, newcomer.token.id, now)))
      throw refused(whyUnusable(newcomer.token, now));
    return add(sql, deps, newcomer, now);
  });
  const { nodeId, admission, timeline } = done;
  for (const entry of timeline) bus.publish({ kind: 'timeline', entry });
  if (timeline.length > 0) {
    const { token, facts } = newcomer;
    const what = admission === 'pending' ? 'pending' : 'enrolled';
    bus.publish({ kind: 'node', nodeId });
    bus.publish({ kind: 'enrolment', what, nodeId, name: facts.hostname, tokenId: token.id });
  }
  return { nodeId, admission };
}

async function add(sql: Sql, deps: AdmitNodeDeps, newcomer: Newcomer, now: Date) {
  const { request, facts, token, address } = newcomer;
  const nodeId = nodeIdOf(request.publicKey);
  const admission = token.needsApproval ? 'pending' : 'active';
  await addEnrolledNode(sql, {
    nodeId,
    publicKey: request.publicKey,
    hostname: facts.hostname,
    groups: token.groups,
    zone: token.zone,
    agentVersion: request.agentVersion,
    admission,
    now,
    machineId: facts.machineId,
    bootId: facts.bootId,
    address,
    tokenId: token.id,
    factsJson: JSON.stringify(facts),
    addresses: facts.addresses,
    os: facts.os,
  });
  await deps.audit.record(sql, {
    by: `agent:${nodeId}`,
    action: 'node.enrol',
    target: `node:${nodeId}`,
    targetName: facts.hostname,
    after: { admission, address, token: token.id, note: token.note, groups: token.groups },
  });
  const entries = await deps.entries.add(sql, [
    {
      atMs: now.getTime(),
      kind: admission === 'pending' ? 'node-pending' : 'node-enrolled',
      nodeId,
      actor: token.createdByName,
      text: `${admission === 'pending' ? 'requested approval' : 'was enrolled'}, from ${address}`,
    },
  ]);
  return { nodeId, admission, timeline: entries } as const;
}

function factsOf(json: string): EnrolmentFacts {
  try {
    return enrolmentFacts.parse(JSON.parse(json));
  } catch (error) {
    throw new AppError('INVALID', 'Invalid host facts in the enrolment request.', {
      cause: error,
    });
  }
}

function checkAddress({ addressRange }: TokenRow, address: string): void {
  if (addressRange === '') return;
  const range = parseAddressRange(addressRange);
  if (range !== undefined && isWithin(address, range)) return;
  throw refused(`it is restricted to ${addressRange}, and this host connects from ${address}`);
}

function whyUnusable({ revokedAt, expiresAt }: TokenRow, now: Date): string {
  if (revokedAt !== null) return 'it was revoked';
  return expiresAt <= now ? 'it has expired' : 'its use limit is reached';
}

function refused(why: string): AppError {
  return new AppError(
    'FORBIDDEN',
    `Join string rejected: ${why}. Create a new one on the "Add a node" page.`,
  );
}
