import type { ChildRow, ParentEdit, Relative, Relatives } from '@/common/fleet/parent';
import type { ParentGraph } from '@/common/fleet/parent-graph';
import { splitRef } from '@/common/fleet/parent-ref';
import type { Database, Sql } from '@/server/db/database';
import { saveNodeParents } from '@/server/fleet/nodes/node-parent-store';
import { readNewestGraph } from '@/server/packs/monitor-parents';
import { lockRevisions } from '@/server/packs/revision-store';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import type { DeployedMonitors } from '../deployed-monitors';
import type { MonitorEditor } from '../monitor-editor';
import { readDeployedGraph } from './deployed-graph';

export interface ParentServiceDeps {
  readonly database: Database;
  readonly audit: AuditService;
  readonly bus: Bus;
  readonly deployed: DeployedMonitors;
  readonly monitors: Pick<MonitorEditor, 'setParents'>;
}

export interface ParentService {
  list(): Promise<readonly ChildRow[]>;
  candidates(): Promise<readonly Relative[]>;
  get(ref: string): Promise<Relatives>;
  /**
   * @returns why changed monitors are not active yet; otherwise empty
   * @throws {AppError} INVALID for an unknown name or a cycle
   */
  set(edit: ParentEdit, by: Actor): Promise<{ readonly pending: string }>;
}

/** A node's parents are stored with the node, and a monitor's in its file. */
export function createParentService(deps: ParentServiceDeps): ParentService {
  const { database, audit, bus, deployed, monitors } = deps;
  const read = async (): Promise<ParentGraph> => readDeployedGraph(database, await deployed.list());

  async function setForNodes(sql: Sql, edit: ParentEdit, by: Actor): Promise<void> {
    // Pushes take the same lock, so two changes cannot each add half of a cycle.
    await lockRevisions(sql);
    const { nodes, parents } = plan(await readNewestGraph(sql), edit);
    const changed = nodes.filter(({ before }) => before.join() !== parents.join());
    await saveNodeParents(
      sql,
      changed.map(({ ref }) => splitRef(ref).id),
      parents,
    );
    for (const { ref, name, before } of changed) {
      const change = { before: { parents: before }, after: { parents } };
      await audit.record(sql, {
        by,
        action: 'node.parents',
        target: ref,
        targetName: name,
        ...change,
      });
    }
  }

  return {
    list: async () => (await read()).children(),

    candidates: async () => (await read()).all(),

    async get(wanted) {
      const graph = await read();
      const { ref } = graph.find(wanted);
      const children = graph
        .children()
        .filter(({ parents }) => parents.some((one) => one.ref === ref))
        .map(({ parents: _, ...child }) => child);
      return { parents: graph.parentsOf(ref), children };
    },

    async set(edit, by) {
      const { nodes, monitorNames, parents } = plan(await readNewestGraph(database), edit);
      const saved =
        monitorNames.length === 0
          ? undefined
          : await monitors.setParents(monitorNames, parents, by);
      if (nodes.length > 0) await database.transaction((sql) => setForNodes(sql, edit, by));
      bus.publish({ kind: 'alerts', what: 'settings', id: '' });
      return { pending: saved?.pending ?? '' };
    },
  };
}

interface ParentPlan {
  readonly nodes: readonly (Relative & { readonly before: readonly string[] })[];
  readonly monitorNames: readonly string[];
  /** Nodes are named by ID, which survives a rename. */
  readonly parents: readonly string[];
}

/** Resolves and validates a change. */
function plan(graph: ParentGraph, edit: ParentEdit): ParentPlan {
  const resolve = (refs: readonly string[]): string[] => [
    ...new Set(refs.map((ref) => graph.find(ref).ref)),
  ];
  const [children, parents] = [resolve(edit.children), resolve(edit.parents)];
  const nodes = children
    .filter((ref) => splitRef(ref).kind === 'node')
    .map((ref) => ({ ...graph.find(ref), before: graph.parentsOf(ref).map((one) => one.ref) }));
  for (const ref of children) graph.set(ref, parents);
  graph.rejectCycles(children);
  const monitorNames = children
    .map(splitRef)
    .flatMap(({ kind, id }) => (kind === 'node' ? [] : id));
  return { nodes, monitorNames, parents };
}
