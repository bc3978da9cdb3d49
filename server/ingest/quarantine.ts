import { REPORT_INTERVAL_MS } from '@/common/fleet/node';
import type { SessionProof } from '@/common/protocol/session';
import type { Sql } from '@/server/db/database';
import { saveDuplicates, saveQuarantine } from '@/server/fleet/nodes/admission-store';
import {
  duplicateView,
  newDuplicate,
  withDuplicate,
} from '@/server/fleet/nodes/duplicate-identities';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';
import type { NodeRecord } from './node-identity-queries';

export interface QuarantineDeps {
  readonly audit: AuditService;
  readonly entries: TimelineStore;
}

export type Suspect = Pick<SessionProof, 'hostname' | 'machineId' | 'bootId' | 'ticket'> & {
  readonly address: string;
};

const REASON = 'Duplicate identity: the host was cloned, or an old image was started.';

/**
 * Whether another host presents the ticket of one that has just reported. If it were admitted, a
 * clone's statuses would resolve the original's alerts before the conflict is found.
 */
export function mayBeClone(node: NodeRecord, suspect: Suspect, nowMs: number): boolean {
  const ageMs = nowMs - (node.lastReportAt?.getTime() ?? 0);
  if (Math.abs(ageMs) > 1.5 * REPORT_INTERVAL_MS || node.bootId === '') return false;
  const hasMoved = suspect.address !== node.lastAddress || suspect.hostname !== node.hostname;
  return hasMoved && suspect.bootId !== node.bootId;
}

/**
 * Blocks a node and its clone until an operator decides.
 * @returns the new timeline entries
 */
export async function quarantine(
  sql: Sql,
  { audit, entries }: QuarantineDeps,
  { node, suspect, nowMs }: { node: NodeRecord; suspect: Suspect; nowMs: number },
) {
  const { lastAddress: address, hostname, machineId, bootId, ticket, nextTicket } = node;
  const holder = newDuplicate(
    { address, hostname, machineId, bootId },
    [ticket, nextTicket],
    nowMs,
  );
  const duplicates = withDuplicate([holder], claimOf(suspect), nowMs);
  await saveQuarantine(sql, {
    id: node.id,
    reason: REASON,
    at: new Date(nowMs),
    duplicates,
  });
  await audit.record(sql, {
    by: `agent:${node.id}`,
    action: 'node.quarantine',
    target: `node:${node.id}`,
    targetName: node.name,
    after: { claimants: duplicates.map(duplicateView) },
  });
  const text = `was quarantined: duplicate identity, from ${address || 'an unknown address'} and from ${suspect.address || 'an unknown address'}`;
  return entries.add(sql, [
    { atMs: nowMs, kind: 'node-quarantined', nodeId: node.id, actor: 'server', text },
  ]);
}

/** Records a new or returning host in an identity conflict. */
export async function recordDuplicate(
  sql: Sql,
  node: NodeRecord,
  suspect: Suspect,
  nowMs: number,
): Promise<void> {
  const duplicates = withDuplicate(node.claimants, claimOf(suspect), nowMs);
  await saveDuplicates(sql, node.id, duplicates);
}

function claimOf({ ticket, address, hostname, machineId, bootId }: Suspect) {
  return { ticket, address, hostname, machineId, bootId };
}
