import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { grouped } from '@/common/base/grouped';
import { DEFAULT_ZONE } from '@/common/fleet/member';
import type { ZoneEdit, ZoneKeyChange, ZoneModule, ZoneRow } from '@/common/fleet/zone';
import { ZoneTree } from '@/common/fleet/zone-tree';
import type { Database, Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import { differences } from '@/server/platform/audit/audit-change';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import type { TimelineService } from '@/server/platform/timeline/timeline-service';
import type { AuthoriseNodeChanges } from '../nodes/node-change';
import { fixedZoneWarning, type MovePreviewDeps, previewMove } from './move-preview';
import { planRaft } from './raft-creation';
import { switchStatus } from './switch-status';
import { listZoneAgents } from './zone-agent-queries';
import type { KeyChange, ZoneKeys } from './zone-keys';
import {
  addZone,
  countNodes,
  dropKeys,
  listKeys,
  listZones,
  lockNodeZone,
  lockZones,
  removeZone,
  type StoredKey,
  type StoredZone,
  SWITCH_COLUMNS,
  saveNodeZone,
  saveZone,
  setGossip,
  setModule,
} from './zone-store';

export interface ZoneServiceDeps extends MovePreviewDeps {
  readonly database: Database;
  readonly authoriseNodeChanges: AuthoriseNodeChanges;
  readonly audit: AuditService;
  readonly timeline: TimelineService;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly keys: ZoneKeys;
}

export type ZoneService = ReturnType<typeof createZoneService>;

const AWAITED_SHOWN_MAX = 8;
/** Everything that a node learns through gossip. */
const CLUSTER = ['members', 'gossip', 'leader'] as const;

/** Zone management. */
export function createZoneService(deps: ZoneServiceDeps) {
  return {
    list: () => listRows(deps),
    previewMove: (nodeId: string, zone: string) => previewMove(deps, nodeId, zone),
    ...treeChanges(deps),
    ...keyChanges(deps),
    ...moduleChanges(deps),
  };
}

async function listRows({ database, keys, clock }: ZoneServiceDeps): Promise<readonly ZoneRow[]> {
  const nowMs = clock.wallMs();
  const [zones, allKeys, counts, agents] = await Promise.all([
    listZones(database),
    listKeys(database),
    countNodes(database),
    listZoneAgents(database, nowMs),
  ]);
  const agentsByZone = grouped(agents, ({ zone }) => zone);
  const rowOf = async (zone: StoredZone): Promise<ZoneRow> => {
    const own = allKeys.filter((key) => key.zone === zone.name);
    const change = await keys.awaited(database, zone, own, nowMs);
    const { isRaftCreated: _created, raftFounders: _founders, ...shown } = zone;
    const ownAgents = agentsByZone.get(zone.name) ?? [];
    return {
      ...shown,
      switches: {
        gossip: switchStatus('gossip', zone.hasGossip, ownAgents),
        dns: switchStatus('dns', zone.hasDns, ownAgents),
        raft: switchStatus('raft', zone.hasRaft, ownAgents),
      },
      raftCluster: planRaft(zone, agents).state,
      nodes: counts.get(zone.name) ?? 0,
      keys: own.map(({ id, step, createdMs }) => ({ id, step, createdMs })).sort(usedFirst),
      change: change === undefined ? null : changeView(change),
      fault: keys.faultOf(own),
    };
  };
  return Promise.all(zones.map(rowOf));
}

function treeChanges(deps: ZoneServiceDeps) {
  const { database, audit, bus, clock } = deps;

  return {
    /** @throws {AppError} CONFLICT for a duplicate name; NOT_FOUND for an unknown parent */
    async create(zone: ZoneEdit, by: Actor): Promise<void> {
      await changed(deps, async (sql, zones) => {
        checkParent(zones, zone);
        if (!(await addZone(sql, zone, clock.wallMs()))) {
          throw new AppError('CONFLICT', `Zone ${zone.name} already exists.`);
        }
        await audit.record(sql, { by, action: 'zone.create', ...target(zone.name), after: zone });
      });
    },

    /** @throws {AppError} NOT_FOUND; CONFLICT if the zone would become its own ancestor */
    async edit(edit: ZoneEdit, by: Actor): Promise<void> {
      await changed(deps, async (sql, zones) => {
        const { note, parent } = found(zones, edit.name);
        checkParent(zones, edit);
        if (parent !== edit.parent)
          await deps.authoriseNodeChanges(sql, [{ zone: edit.name, cluster: ['members'] }], by);
        await saveZone(sql, edit);
        const change = differences({ note, parent }, { note: edit.note, parent: edit.parent });
        await audit.record(sql, { by, action: 'zone.edit', ...target(edit.name), ...change });
      });
    },

    /** @throws {AppError} NOT_FOUND; CONFLICT for a non-empty or the default zone */
    async remove(name: string, by: Actor): Promise<void> {
      await changed(deps, async (sql, zones) => {
        const zone = found(zones, name);
        checkEmpty(zone, zones, (await countNodes(sql)).get(name) ?? 0);
        await removeZone(sql, name);
        const { note, parent } = zone;
        await audit.record(sql, {
          by,
          action: 'zone.remove',
          ...target(name),
          before: { note, parent },
        });
      });
    },

    /** @throws {AppError} NOT_FOUND for an unknown node or zone */
    async moveNode(nodeId: string, name: string, by: Actor): Promise<{ warning: string } | null> {
      const { text, warning } = await database.transaction(async (sql) => {
        found(await listZones(sql), name);
        return moveNode(sql, deps, { nodeId, zone: name, by });
      });
      if (text !== undefined) {
        bus.publish({ kind: 'zones', nodeId });
        bus.publish({ kind: 'node', nodeId });
        await deps.timeline.record({ kind: 'node-edited', nodeId, actor: by.user.name, text });
      }
      return warning === undefined ? null : { warning };
    },
  };
}

function keyChanges(deps: ZoneServiceDeps) {
  const { audit, clock, keys } = deps;

  return {
    /**
     * Enables gossip by distributing a key to the zone's agents, or disables it by withdrawing the
     * key.
     * @throws {AppError} NOT_FOUND
     */
    async switchGossip(name: string, isOn: boolean, by: Actor): Promise<void> {
      await changed(deps, async (sql, zones) => {
        const zone = found(zones, name);
        if (zone.hasGossip === isOn) return;
        await deps.authoriseNodeChanges(sql, [{ zone: name, cluster: CLUSTER }], by);
        await setGossip(sql, name, isOn);
        if (isOn) await keys.first(sql, name, clock.wallMs());
        else await dropKeys(sql, name);
        await audit.record(sql, {
          by,
          action: isOn ? 'zone.gossip-on' : 'zone.gossip-off',
          ...target(name),
          before: { gossip: zone.hasGossip },
          after: { gossip: isOn },
        });
      });
    },

    /** @throws {AppError} NOT_FOUND; CONFLICT for a zone without keys or during a rotation */
    async rotateKey(name: string, by: Actor): Promise<void> {
      await changed(deps, async (sql, zones) => {
        found(zones, name);
        const own = (await listKeys(sql)).filter((key) => key.zone === name);
        checkRotation(name, own);
        const id = await keys.install(sql, name, clock.wallMs());
        await audit.record(sql, {
          by,
          action: 'zone.key-rotate',
          ...target(name),
          after: { key: id },
        });
      });
    },

    /**
     * Advances a rotation without waiting for unconfirmed nodes.
     * @throws {AppError} NOT_FOUND; CONFLICT if no rotation is running
     */
    async forceKey(name: string, by: Actor): Promise<void> {
      await changed(deps, async (sql, zones) => {
        const zone = found(zones, name);
        const nowMs = clock.wallMs();
        const progress = await keys.advance(sql, zone, { nowMs, isForced: true });
        if (progress === 'none') {
          throw new AppError('CONFLICT', `No key rotation is in progress in zone ${name}.`);
        }
        await audit.record(sql, {
          by,
          action: 'zone.key-force',
          ...target(name),
          after: { step: progress },
        });
      });
    },
  };
}

function moduleChanges(deps: ZoneServiceDeps) {
  return {
    /** @throws {AppError} NOT_FOUND */
    async switchModule(name: string, module: ZoneModule, isOn: boolean, by: Actor): Promise<void> {
      await changed(deps, async (sql, zones) => {
        if (found(zones, name)[SWITCH_COLUMNS[module]] === isOn) return;
        if (module === 'raft')
          await deps.authoriseNodeChanges(sql, [{ zone: name, cluster: ['leader'] }], by);
        await setModule(sql, name, module, isOn);
        await deps.audit.record(sql, {
          by,
          action: `zone.${module}-${isOn ? 'on' : 'off'}`,
          ...target(name),
          before: { [module]: !isOn },
          after: { [module]: isOn },
        });
      });
    },
  };
}

/** Applies changes serially and pushes them to all agents. */
async function changed(
  { database, bus }: ZoneServiceDeps,
  change: (sql: Sql, zones: readonly StoredZone[]) => Promise<void>,
): Promise<void> {
  await database.transaction(async (sql) => {
    await lockZones(sql);
    await change(sql, await listZones(sql));
  });
  bus.publish({ kind: 'zones', nodeId: '' });
}

function found(zones: readonly StoredZone[], name: string): StoredZone {
  const zone = zones.find((one) => one.name === name);
  if (zone !== undefined) return zone;
  throw new AppError('NOT_FOUND', `Zone ${name} not found.`);
}

function checkParent(zones: readonly StoredZone[], { name, parent }: ZoneEdit): void {
  if (parent === null) return;
  found(zones, parent);
  const isBelow = new ZoneTree(zones).below(name).includes(parent);
  if (parent !== name && !isBelow) return;
  throw new AppError('CONFLICT', `Cannot move zone ${name} under its own subzone ${parent}.`);
}

function checkEmpty(zone: StoredZone, zones: readonly StoredZone[], nodes: number): void {
  const { name } = zone;
  const lower = zones.filter(({ parent }) => parent === name).map((each) => each.name);
  if (name === DEFAULT_ZONE) {
    throw new AppError(
      'CONFLICT',
      'The default zone is required for nodes without an assigned zone.',
    );
  }
  if (nodes > 0) throw new AppError('CONFLICT', `Zone ${name} still has nodes. Move them first.`);
  if (lower.length === 0) return;
  throw new AppError('CONFLICT', `${name} has subzones (${lower.join(', ')}). Move them first.`);
}

function checkRotation(name: string, keys: readonly StoredKey[]): void {
  if (keys.length === 0) {
    throw new AppError('CONFLICT', `Zone ${name} has no key yet. Enable gossip first.`);
  }
  if (keys.length === 1) return;
  throw new AppError('CONFLICT', `Key rotation is already in progress in zone ${name}.`);
}

function changeView({ key, confirmed, ...change }: KeyChange): ZoneKeyChange {
  const nodes = [...change.awaited, ...change.dependent].map(({ id, name }) => [id, name] as const);
  const awaited = [...new Map(nodes)].map(([id, name]) => ({ id, name }));
  return {
    step: key.step === 'installed' ? 'install' : 'use',
    sinceMs: key.stepMs,
    confirmed,
    awaited: awaited.length,
    awaitedNodes: awaited.slice(0, AWAITED_SHOWN_MAX),
  };
}

const ORDER = { used: 0, installed: 1, leaving: 2 } as const;

function usedFirst(one: { step: keyof typeof ORDER }, other: { step: keyof typeof ORDER }): number {
  return ORDER[one.step] - ORDER[other.step];
}

function target(name: string) {
  return { target: `zone:${name}`, targetName: name };
}

/** @returns no timeline text if the node is already in the zone */
async function moveNode(
  sql: Sql,
  { audit, authoriseNodeChanges }: ZoneServiceDeps,
  { nodeId, zone, by }: { readonly nodeId: string; readonly zone: string; readonly by: Actor },
): Promise<{ readonly text?: string; readonly warning: string | undefined }> {
  const rows = await lockNodeZone(sql, nodeId);
  const [node] = rows;
  if (node === undefined) throw new AppError('NOT_FOUND', `Node ${nodeId} not found.`);
  const warning = fixedZoneWarning(node, zone);
  if (node.before === zone) return { warning };
  await authoriseNodeChanges(sql, [{ zone: node.before, newZone: zone, cluster: CLUSTER }], by);
  await saveNodeZone(sql, nodeId, zone === DEFAULT_ZONE ? '' : zone);
  await audit.record(sql, {
    by,
    action: 'node.move',
    target: `node:${nodeId}`,
    targetName: node.name,
    before: { zone: node.before },
    after: { zone },
  });
  const text = `was moved from zone ${node.before} to ${zone}`;
  return { text: warning === undefined ? text : `${text} on the server only. ${warning}`, warning };
}
