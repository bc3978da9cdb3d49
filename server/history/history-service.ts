import type { HistoryPage, HistoryQuery } from '@/common/admin/history-entry';
import type { FleetChanges, PastCompliance, PastFleet } from '@/common/admin/history-view';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { EvidencePage, EvidenceQuery } from '@/common/compliance/evidence';
import type { HostChanges, PeerComparison } from '@/common/fleet/host-difference';
import type { PastProcesses } from '@/common/fleet/inventory';
import {
  differenceOf,
  type NodeMoment,
  type PartDifference,
  SNAPSHOT_PARTS,
  type SnapshotEntries,
  type SnapshotPart,
} from '@/common/fleet/node-snapshot';
import { createComplianceStore } from '@/server/compliance/compliance-store';
import type { Database } from '@/server/db/database';
import { fleetChanges } from './change-queries';
import { rulesAt } from './compliance-history';
import { historyPage } from './entries/history-page';
import { evidencePage } from './evidence-page';
import { nodesAt } from './fleet-history';
import { changesBefore } from './host-changes';
import { compareWithPeers } from './peer-comparison';
import type { Problem } from './peer-queries';
import { findProcesses } from './process-store';
import { PRESENT, SNAPSHOT_SOURCES } from './snapshot-source-queries';
import { findSnapshots, firstSnapshotMs } from './snapshot-store';

export interface HistoryServiceDeps {
  readonly database: Database;
  readonly clock: Clock;
}

export type HistoryService = ReturnType<typeof createHistoryService>;

/** Node history and comparisons across time or nodes. */
export function createHistoryService({ database, clock }: HistoryServiceDeps) {
  async function presentOf(nodeId: string) {
    const parts = new Map<SnapshotPart, SnapshotEntries>();
    for (const source of SNAPSHOT_SOURCES) {
      const found = (await PRESENT[source](database, [nodeId])).get(nodeId);
      for (const [part, entries] of found ?? []) parts.set(part, entries);
    }
    return parts;
  }

  async function partsOf({
    nodeId,
    atMs,
  }: NodeMoment): Promise<ReadonlyMap<SnapshotPart, SnapshotEntries>> {
    const node = await database.prisma.node.findUnique({ where: { id: nodeId } });
    if (node === null) throw new AppError('NOT_FOUND', `Node ${nodeId} not found.`);
    if (atMs === undefined) return presentOf(nodeId);
    const parts = new Map<SnapshotPart, SnapshotEntries>();
    for (const part of SNAPSHOT_PARTS) {
      const found = (await findSnapshots(database, part, atMs, [nodeId])).get(nodeId);
      if (found !== undefined) parts.set(part, found.entries);
    }
    return parts;
  }

  return {
    /**
     * Compares two nodes, or one node at two times.
     * @throws {AppError} NOT_FOUND for an unknown node
     */
    async compare(left: NodeMoment, right: NodeMoment): Promise<readonly PartDifference[]> {
      const [one, other] = [await partsOf(left), await partsOf(right)];
      return SNAPSHOT_PARTS.map((part) => differenceOf(part, one.get(part), other.get(part)));
    },

    entries: (query: HistoryQuery): Promise<HistoryPage> =>
      historyPage(database, query, clock.wallMs()),

    peers: (problem: Problem): Promise<PeerComparison | null> =>
      compareWithPeers(database, problem, clock.wallMs()),

    changesBefore: (nodeId: string, startMs: number): Promise<HostChanges> =>
      changesBefore(database, nodeId, { startMs, nowMs: clock.wallMs() }),

    processes: (nodeId: string, atMs: number): Promise<PastProcesses | null> =>
      findProcesses(database, nodeId, atMs),

    async fleet(atMs: number): Promise<PastFleet> {
      return {
        atMs,
        sinceMs: await firstSnapshotMs(database),
        nodes: await nodesAt(database, atMs),
      };
    },

    async compliance(atMs: number, rulesOnly = false): Promise<PastCompliance> {
      const files = await createComplianceStore(database).heads();
      return {
        atMs,
        sinceMs: await firstSnapshotMs(database),
        files,
        ...(await rulesAt(database, atMs, rulesOnly)),
      };
    },

    /** @throws {AppError} INVALID for a time outside the recorded history */
    evidence: (query: EvidenceQuery): Promise<EvidencePage> =>
      evidencePage(database, query, clock.wallMs()),

    /**
     * Lists changes by node.
     * @param toMs defaults to now
     */
    changes: (fromMs: number, toMs = clock.wallMs()): Promise<FleetChanges> =>
      fleetChanges(database, fromMs, toMs),
  };
}
