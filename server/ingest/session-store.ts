import { randomBytes } from 'node:crypto';
import { chunked } from '@/common/base/chunked';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { Admission } from '@/common/fleet/node';
import type { TimelineEntry } from '@/common/fleet/timeline';
import { nodeIdOf } from '@/common/node/node-id';
import { inferredBuild } from '@/common/protocol/capabilities';
import { REJECTION_CODES } from '@/common/protocol/rejection';
import { REVOKED } from '@/common/protocol/revocation';
import type { ReceivedRange, SessionOpened, SessionProof } from '@/common/protocol/session';
import { makeTicket, ticketIssuedMs } from '@/common/protocol/ticket';
import type { Database, Sql } from '@/server/db/database';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';
import { type NodeRecord, nodeOfKey } from './node-identity-queries';
import { mayBeClone, quarantine, recordDuplicate, type Suspect } from './quarantine';
import type { Tick } from './tick';
import { isEqual, lastIssuedMs, verifyTicket } from './verify-ticket';

export interface SessionStoreDeps {
  readonly database: Database;
  readonly audit: AuditService;
  readonly entries: TimelineStore;
  readonly clock: Clock;
  readonly tick: Tick;
}

export interface SessionRequest {
  readonly proof: SessionProof;
  readonly address: string;
  /** The connection's start time on the `Tick` clock. */
  readonly startedMs: number;
}

/** The outcome. Rejections have been recorded too. */
export type OpenResult =
  | {
      readonly kind: 'opened';
      readonly opened: SessionOpened;
      /** The clock skew in the previous session; null for the first. */
      readonly skewMsBefore: number | null;
      readonly timeline: Reported;
    }
  | {
      readonly kind: 'refused';
      /** Empty for an unknown key. */
      readonly nodeId: string;
      readonly error: AppError;
      /** Whether this attempt revealed a clone. */
      readonly isFound: boolean;
      /** The connected host must reconnect. If it can, its new ticket reveals this one as a clone. */
      readonly isContested?: boolean;
      readonly timeline: Reported;
    };

/** The new timeline entries. */
type Reported = readonly TimelineEntry[];

const RANGES_MAX = 1_000;

const IN_USE_TWICE =
  'Duplicate node identity: the host was cloned, or an old image of it was started. Reports from both are rejected until an admin selects one on the node page. On a clone, run "opsbro agent rekey", then "opsbro agent join" with a new join string.';
const OTHER_CHOSEN =
  'Another host was selected to keep this node identity. Run "opsbro agent rekey" here, then "opsbro agent join" with a new join string.';

/** Records a session attempt, decides on admission, and returns the node's stored state. */
export function openSession(deps: SessionStoreDeps, asking: SessionRequest): Promise<OpenResult> {
  return deps.database.transaction(async (sql): Promise<OpenResult> => {
    const node = await nodeOfKey(sql, asking.proof.publicKey);
    if (node === undefined) return refuse('', 'UNAUTHENTICATED', unknown(asking.proof));
    switch (node.admission) {
      case 'active':
        return openActive(sql, deps, node, asking);
      case 'pending':
        await takeDown(sql, deps, node, asking);
        return opened(node, answer(deps, node, { admission: 'pending' }));
      case 'quarantined':
        await recordDuplicate(sql, node, suspectOf(asking), deps.clock.wallMs());
        return refuse(node.id, 'FORBIDDEN', IN_USE_TWICE, REJECTION_CODES.quarantined);
      case 'revoked':
        return refuse(node.id, 'FORBIDDEN', revoked(node));
    }
  });
}

/** @returns false when another connection of the node was given a ticket since */
export async function confirmTicket(
  { database }: Pick<SessionStoreDeps, 'database'>,
  nodeId: string,
  ticket: Uint8Array,
): Promise<boolean> {
  const { affected } = await database.query(
    `UPDATE "Node" SET ticket = $2,
       "nextTicket" = CASE WHEN "nextTicket" = $2 THEN NULL ELSE "nextTicket" END
     WHERE id = $1 AND ("nextTicket" = $2 OR ticket = $2) AND admission = 'active'`,
    [nodeId, ticket],
  );
  return affected === 1;
}

async function openActive(
  sql: Sql,
  deps: SessionStoreDeps,
  node: NodeRecord,
  asking: SessionRequest,
): Promise<OpenResult> {
  const { proof, startedMs } = asking;
  const verdict = verifyTicket(node, { ...proof, startedMs });
  deps.tick.witness(lastIssuedMs(node));
  switch (verdict) {
    case 'good':
      if (mayBeClone(node, suspectOf(asking), deps.clock.wallMs())) return contested(node.id);
      return letIn(sql, deps, node, asking);
    case 'late':
      return refuse(node.id, 'BUSY', 'Replaced by a newer connection from this node; try again.');
    case 'other-chosen':
      return refuse(node.id, 'FORBIDDEN', OTHER_CHOSEN, REJECTION_CODES.replaced);
    case 'copy': {
      const doubt = { node, suspect: suspectOf(asking), nowMs: deps.clock.wallMs() };
      const entries = await quarantine(sql, deps, doubt);
      return {
        ...refuse(node.id, 'FORBIDDEN', IN_USE_TWICE, REJECTION_CODES.quarantined),
        isFound: true,
        timeline: entries,
      };
    }
  }
}

async function letIn(
  sql: Sql,
  deps: SessionStoreDeps,
  node: NodeRecord,
  asking: SessionRequest,
): Promise<OpenResult> {
  const { publicKey } = asking.proof;
  deps.tick.witness(ticketIssuedMs(asking.proof.ticket));
  const ticket = makeTicket(deps.tick.next(), randomBytes(16));
  // The presented ticket stays valid until the agent confirms the new one.
  const shown = asking.proof.ticket.length === 0 ? null : asking.proof.ticket;
  await takeDown(sql, deps, { ...node, ticket: shown, nextTicket: ticket }, asking);
  const isOldKey = isEqual(publicKey, node.publicKey);
  const reported = isOldKey ? [] : await adoptKey(sql, deps, node);
  const received = await receivedOf(sql, node.id);
  const isKeyAsked = node.rotateKeyAsked && isOldKey;
  const response = answer(deps, node, { admission: 'active', ticket, received, isKeyAsked });
  return opened(node, response, reported);
}

/** The first session with a new key invalidates the previous key. */
async function adoptKey(
  sql: Sql,
  { audit, entries, clock }: SessionStoreDeps,
  { id, name }: NodeRecord,
): Promise<Reported> {
  await sql.query(
    `UPDATE "Node" SET "publicKey" = "nextPublicKey", "nextPublicKey" = NULL WHERE id = $1`,
    [id],
  );
  await audit.record(sql, {
    by: `agent:${id}`,
    action: 'node.key-rotated',
    target: `node:${id}`,
    targetName: name,
  });
  return entries.add(sql, [
    {
      atMs: clock.wallMs(),
      kind: 'node-key-rotated',
      nodeId: id,
      actor: 'agent',
      text: 'has a new key',
    },
  ]);
}

async function takeDown(
  sql: Sql,
  { clock }: SessionStoreDeps,
  { id, ticket, nextTicket }: NodeRecord,
  { proof, address }: SessionRequest,
): Promise<void> {
  const inferred = inferredBuild(proof.protocol);
  await sql.query(
    `UPDATE "Node" SET hostname = $2, "agentVersion" = $3, "clockSkewMs" = $4, "machineId" = $5,
       "bootId" = $6, "lastAddress" = $7, "sessionAt" = $8,
       name = CASE WHEN "displayName" = '' THEN $9 ELSE name END, through = $10,
       ticket = $11, "nextTicket" = $12, "agentCommit" = $13, capabilities = $14::jsonb
     WHERE id = $1`,
    [
      id,
      proof.hostname,
      proof.agentVersion,
      proof.clockSkewMs,
      proof.machineId,
      proof.bootId,
      address,
      new Date(clock.wallMs()),
      proof.name ?? proof.hostname,
      proof.through ?? '',
      ticket,
      nextTicket,
      proof.commit ?? inferred.commit,
      JSON.stringify(proof.capabilities ?? inferred.capabilities),
    ],
  );
}

async function receivedOf(sql: Sql, nodeId: string): Promise<readonly ReceivedRange[]> {
  const { rows } = await sql.query<{ epoch: string; first: bigint; last: bigint }>(
    `SELECT epoch, lower(range)::int8 AS first, (upper(range) - 1)::int8 AS last
     FROM "AgentEpoch", unnest(received) AS range
     WHERE "nodeId" = $1 ORDER BY "lastAt" DESC, first LIMIT $2`,
    [nodeId, RANGES_MAX],
  );
  return rows.map(({ epoch, first, last }) => ({
    epoch,
    first: Number(first),
    last: Number(last),
  }));
}

function answer(
  { clock }: SessionStoreDeps,
  node: NodeRecord,
  part: Pick<SessionOpened, 'admission'> & Partial<SessionOpened>,
): SessionOpened {
  return {
    nodeId: node.id,
    serverTimeMs: clock.wallMs(),
    ticket: new Uint8Array(),
    isKeyAsked: false,
    received: [],
    ...part,
  };
}

function suspectOf({ proof, address }: SessionRequest): Suspect {
  const { hostname, machineId, bootId, ticket } = proof;
  return { hostname, machineId, bootId, ticket, address };
}

function opened(
  { clockSkewMs }: NodeRecord,
  answered: SessionOpened,
  entries: Reported = [],
): OpenResult {
  return { kind: 'opened', opened: answered, skewMsBefore: clockSkewMs, timeline: entries };
}

function refuse(nodeId: string, code: AppError['code'], message: string, reasonCode?: string) {
  const error = new AppError(code, message, { reasonCode });
  return { kind: 'refused', nodeId, error, isFound: false, timeline: [] } as const;
}

function contested(nodeId: string): OpenResult {
  const message = 'Another host has just reported with this identity; try again in 5 s.';
  const error = new AppError('BUSY', message, { retryAfterMs: 5_000 });
  return { kind: 'refused', nodeId, error, isFound: false, isContested: true, timeline: [] };
}

function unknown({ publicKey }: SessionProof): string {
  return `Unknown node ${nodeIdOf(publicKey)}: enrol it with "opsbro agent join" and a join string.`;
}

function revoked({ admissionReason }: NodeRecord): string {
  return `${REVOKED}${admissionReason === '' ? '' : `: ${admissionReason}`}. To enrol it again, run "opsbro agent rekey", then "opsbro agent join" with a new join string.`;
}

/** The stored state of a node with an open session. */
export interface SessionStatus {
  readonly admission: Admission;
  /** The ticket of the latest session on any server; `null` before the first. */
  readonly ticket: Uint8Array | null;
}

/** Nodes per statement, to limit how long the embedded database is blocked. */
const NODES_AT_ONCE = 250;

/** Omits removed nodes. */
export async function statusOf(
  database: Pick<Database, 'query'>,
  nodeIds: readonly string[],
): Promise<ReadonlyMap<string, SessionStatus>> {
  const found = new Map<string, SessionStatus>();
  for (const some of chunked(nodeIds, NODES_AT_ONCE)) {
    const { rows } = await database.query<SessionStatus & { readonly id: string }>(
      `SELECT id, admission, coalesce("nextTicket", ticket) AS ticket FROM "Node" WHERE id = ANY($1)`,
      [some],
    );
    for (const { id, ...status } of rows) found.set(id, status);
  }
  return found;
}
