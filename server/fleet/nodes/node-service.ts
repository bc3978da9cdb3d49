import type { MaintenanceTest } from '@/common/alerting/engine/node-maintenance';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import {
  ASSIGNED_GROUPS_MAX,
  type AssignmentResult,
  type GroupAssignment,
} from '@/common/fleet/group-assignment';
import { DEFAULT_ZONE } from '@/common/fleet/member';
import type { NodeDetail, NodeEdit, NodePage, NodeRow } from '@/common/fleet/node';
import type { NodeQuery } from '@/common/fleet/node-query';
import { DRAINING_GROUP } from '@/common/fleet/patch';
import type { Database, Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import { differences } from '@/server/platform/audit/audit-change';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import { OWNER_SUBJECT } from '@/server/platform/timeline/subjects';
import type { TimelineService } from '@/server/platform/timeline/timeline-service';
import { findInventory } from './inventory-queries';
import type { AuthoriseNodeChanges, NodeChange } from './node-change';
import { findNodesByHealth, findRowDetails, type HealthMoment } from './node-health-queries';
import type { EditedNode, NewNode, NodeStore } from './node-store';

export interface NodeServiceDeps {
  readonly database: Database;
  readonly nodes: NodeStore;
  readonly maintenanceAt: (nowMs: number) => Promise<MaintenanceTest>;
  readonly authoriseNodeChanges: AuthoriseNodeChanges;
  readonly audit: AuditService;
  readonly timeline: TimelineService;
  readonly bus: Bus;
  readonly clock: Clock;
}

export type NodeService = ReturnType<typeof createNodeService>;

/** Batches changes, so that a busy fleet needs one query instead of one per node. */
const BATCH_DELAY_MS = 500;

export function createNodeService(deps: NodeServiceDeps) {
  return { ...nodeQueries(deps), ...nodeChanges(deps) };
}

async function momentOf({ clock, maintenanceAt }: NodeServiceDeps): Promise<HealthMoment> {
  const nowMs = clock.wallMs();
  return { nowMs, maintenanceOf: await maintenanceAt(nowMs) };
}

function nodeQueries(deps: NodeServiceDeps) {
  const { database, nodes, bus, clock } = deps;
  const wait = (durationMs: number) =>
    new Promise<void>((resolve) => clock.after(durationMs, resolve));

  return {
    async list(wanted: NodeQuery): Promise<NodePage> {
      const moment = await momentOf(deps);
      const { rows, total } = await nodes.page(wanted, moment);
      const counts = await nodes.counts(moment.nowMs);
      return { rows: rows.map(await findRowDetails(database, rows, moment)), total, counts };
    },

    inventory: async () => findInventory(database, await momentOf(deps)),

    byHealth: async () => findNodesByHealth(database, await momentOf(deps)),

    /** @throws {AppError} NOT_FOUND */
    async find(nodeId: string): Promise<NodeDetail> {
      const node = (await nodes.find(nodeId)) ?? missing(nodeId);
      return (await findRowDetails(database, [node], await momentOf(deps)))(node);
    },

    /** Streams changed rows, optionally filtered by node. */
    async *watch(
      nodeIds: readonly string[] | undefined,
      signal: AbortSignal | undefined,
    ): AsyncIterable<NodeRow> {
      const wanted = nodeIds === undefined ? undefined : new Set(nodeIds);
      for await (const events of bus.follow('node', signal)) {
        const changed = events.map(({ nodeId }) => nodeId);
        const shown = changed.filter((id) => wanted === undefined || wanted.has(id));
        if (shown.length > 0) {
          const rows = await nodes.rows(shown);
          yield* rows.map(await findRowDetails(database, rows, await momentOf(deps)));
        }
        await wait(BATCH_DELAY_MS);
      }
    },
  };
}

function nodeChanges(deps: NodeServiceDeps) {
  const { database, nodes, audit, timeline, bus, authoriseNodeChanges } = deps;

  async function save(sql: Sql, edit: NodeEdit, by: Actor): Promise<EditedNode> {
    const edited = (await nodes.edit(sql, edit)) ?? missing(edit.nodeId);
    await audit.record(sql, {
      by,
      action: 'node.edit',
      target: `node:${edit.nodeId}`,
      targetName: edited.after.name,
      ...differences(requested(edited.before), requested(edited.after)),
    });
    return edited;
  }

  async function announce({ before, after }: EditedNode, by: Actor): Promise<void> {
    const nodeId = after.id;
    bus.publish({ kind: 'desired', nodeId });
    bus.publish({ kind: 'node', nodeId });
    // Alerts use the node's name and match on its groups.
    if (before.name !== after.name || before.groups.join() !== after.groups.join()) {
      bus.publish({ kind: 'groups', nodeId });
    }
    const text = changesBetween(before, after);
    const isOwnerOnly = text === ownerChanges(before, after).join('; ');
    const subject = isOwnerOnly ? OWNER_SUBJECT : '';
    await timeline.record({ kind: 'node-edited', nodeId, actor: by.user.name, text, subject });
  }

  return {
    /**
     * Saves a node's settings and pushes them to the agent, which confirms the revision.
     * @throws {AppError} NOT_FOUND; FORBIDDEN
     */
    async edit(edit: NodeEdit, by: Actor): Promise<NodeDetail> {
      const edited = await database.transaction(async (sql) => {
        const saved = await save(sql, edit, by);
        await authoriseNodeChanges(sql, changesOf(saved), by);
        return saved;
      });
      await announce(edited, by);
      const { after } = edited;
      return (await findRowDetails(database, [after], await momentOf(deps)))(after);
    },

    /**
     * Assigns a group to nodes or removes the assignment, on all of them or none.
     * @throws {AppError} NOT_FOUND; INVALID if a node would have too many groups
     */
    async assignGroup(
      { group, nodeIds }: GroupAssignment,
      isAssigned: boolean,
      by: Actor,
    ): Promise<AssignmentResult> {
      const { found, edits } = await database.transaction(async (sql) => {
        const found = await nodes.lock(sql, nodeIds);
        const unknown = nodeIds.find((nodeId) => !found.some(({ id }) => id === nodeId));
        if (unknown !== undefined) missing(unknown);
        const wanted = found.flatMap((node) => groupEdit(node, group, isAssigned) ?? []);
        const edits: EditedNode[] = [];
        for (const edit of wanted) edits.push(await save(sql, edit, by));
        await authoriseNodeChanges(sql, edits.flatMap(changesOf), by);
        return { found, edits };
      });
      for (const edited of edits) await announce(edited, by);
      const current = found.map(
        (node) => edits.find(({ after }) => after.id === node.id)?.after ?? node,
      );
      const members = isAssigned ? [] : current.filter(({ memberOf }) => memberOf.includes(group));
      return {
        changed: edits.map(({ after }) => after.name).sort(),
        stillMembers: members.map(({ name }) => name).sort(),
      };
    },

    /**
     * Drains a node that is being retired, or returns it. This is part of the revocation that
     * follows, so it needs no further permission.
     * @returns whether that changed anything
     */
    async setDraining(nodeId: string, isDraining: boolean, by: Actor): Promise<boolean> {
      const edited = await database.transaction(async (sql) => {
        const [node] = await nodes.lock(sql, [nodeId]);
        const edit = node && groupEdit(node, DRAINING_GROUP, isDraining);
        return edit && save(sql, edit, by);
      });
      if (edited !== undefined) await announce(edited, by);
      return edited !== undefined;
    },

    /** Admits an agent's key. Repeating it creates no second node or event. */
    async enrol(node: NewNode): Promise<void> {
      if (!(await nodes.add(node))) return;
      const text = 'was enrolled';
      await timeline.record({ kind: 'node-enrolled', nodeId: node.id, actor: 'server', text });
      bus.publish({ kind: 'node', nodeId: node.id });
    },
  };
}

function missing(nodeId: string): never {
  throw new AppError('NOT_FOUND', `Node ${nodeId} not found.`);
}

/** Empty for an SNMP device, which has no agent that could apply a rule. */
function changesOf({ before, after }: EditedNode): NodeChange[] {
  const groups = [...before.groups, ...after.groups].filter(
    (group) => before.groups.includes(group) !== after.groups.includes(group),
  );
  const names = before.name === after.name ? [] : [before.name, after.name];
  if (after.deviceState !== undefined || groups.length + names.length === 0) return [];
  return [{ zone: after.zone || DEFAULT_ZONE, groups, names }];
}

type NodeSettings = Pick<
  NodeDetail,
  'displayName' | 'hostname' | 'owner' | 'note' | 'groups' | 'collectorIntervalsMs'
>;

function requested({ displayName, owner, note, groups, collectorIntervalsMs }: NodeSettings) {
  return { displayName, owner, note, groups, collectorIntervalsMs };
}

/**
 * @returns undefined if the node needs no change
 * @throws {AppError} INVALID if it would have too many groups
 */
function groupEdit(
  node: NodeSettings & Pick<NodeDetail, 'id' | 'name'>,
  group: string,
  isAssigned: boolean,
): NodeEdit | undefined {
  if (node.groups.includes(group) === isAssigned) return undefined;
  if (isAssigned && node.groups.length >= ASSIGNED_GROUPS_MAX) {
    const message = `${node.name} already has the maximum of ${ASSIGNED_GROUPS_MAX} assigned groups. Remove one first. No node was changed.`;
    throw new AppError('INVALID', message);
  }
  const groups = isAssigned ? [...node.groups, group] : node.groups.filter((one) => one !== group);
  return { ...requested(node), nodeId: node.id, groups };
}

function changesBetween(before: NodeSettings, after: NodeSettings): string {
  const changes: string[] = [];
  if (before.displayName !== after.displayName) {
    changes.push(`display name is now “${after.displayName || after.hostname}”`);
  }
  changes.push(...ownerChanges(before, after));
  if (before.groups.join() !== after.groups.join()) {
    changes.push(`groups are now ${after.groups.join(', ') || 'none'}`);
  }
  const wanted = JSON.stringify(after.collectorIntervalsMs);
  if (JSON.stringify(before.collectorIntervalsMs) !== wanted) {
    const intervals = Object.entries(after.collectorIntervalsMs);
    const words = intervals.map(([name, ms]) => `${name} every ${ms / 1_000} s`);
    changes.push(`collector intervals are now ${words.join(', ') || 'the pack defaults'}`);
  }
  return changes.length === 0 ? 'saved without changes' : changes.join('; ');
}

function ownerChanges(before: NodeSettings, { owner, note }: NodeSettings): string[] {
  const ofOwner = owner === '' ? 'owner was removed' : `owner is now “${owner}”`;
  const ofNote = note === '' ? 'note was removed' : 'note was changed';
  return [...(before.owner === owner ? [] : [ofOwner]), ...(before.note === note ? [] : [ofNote])];
}
