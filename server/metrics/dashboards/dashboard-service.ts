import { AppError } from '@/common/base/errors';
import { compileGroupSet } from '@/common/expression/group-set/group-set';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import {
  type DashboardDetail,
  type DashboardList,
  type DashboardRow,
  dashboardName,
  type ShownDashboard,
} from '@/common/metrics/dashboard-view';
import type { DocumentStore } from '@/server/fleet/nodes/document-store';
import { readSelectedNodes } from '../explore/node-selection-queries';
import { CustomDashboards, type CustomDashboardsDeps } from './custom-dashboards';
import { readPackDashboards, toShownDashboard } from './pack-dashboard-queries';

export interface DashboardServiceDeps extends CustomDashboardsDeps {
  readonly documents: Pick<DocumentStore, 'list'>;
}

/** Serves pack dashboards reported by nodes and custom ones. */
export function createDashboardService(deps: DashboardServiceDeps) {
  const { database, documents } = deps;
  const own = new CustomDashboards(deps);
  const nodesIn = (group: string) => readSelectedNodes(database, { group, nodeId: '' });

  async function find(id: string): Promise<Omit<DashboardDetail, 'nodeId'> | undefined> {
    if (dashboardName.safeParse(id).success) return own.find(id);
    const found = (await readPackDashboards(database)).find((one) => one.id === id);
    return found && { ...found, text: null };
  }

  return {
    own,

    /** Custom dashboards first, then pack dashboards that apply to a node, then the rest. */
    async list(): Promise<DashboardList> {
      const { dashboards, faults } = await own.list();
      const rows: DashboardRow[] = [];
      for (const one of [...dashboards, ...(await readPackDashboards(database))]) {
        const { panels, ...rest } = one;
        const { length: nodeCount } = await nodesIn(rest.group);
        rows.push({ ...rest, panelCount: panels.length, nodeCount });
      }
      const rankOf = ({ pack, nodeCount }: DashboardRow) =>
        pack === null ? 0 : 1 + Number(nodeCount === 0);
      return { dashboards: rows.sort((a, b) => rankOf(a) - rankOf(b)), faults };
    },

    /** Dashboards with per-node panels whose group matches this node. */
    async ofNode(nodeId: string): Promise<readonly ShownDashboard[]> {
      const node = await database.prisma.node.findUnique({ where: { id: nodeId } });
      const groups = new Set(node?.memberOf);
      const reported = (await documents.list(nodeId, 'dashboard')).map(toShownDashboard);
      return [...(await own.list()).dashboards, ...reported].filter(
        ({ group, panels }) =>
          panels.some((panel) => 'series' in panel) &&
          (group.trim() === '' || compileGroupSet(readGroupSet(group))(groups)),
      );
    },

    /** @throws {AppError} NOT_FOUND */
    async get(id: string): Promise<DashboardDetail> {
      const found = await find(id);
      if (found === undefined) throw new AppError('NOT_FOUND', `Dashboard ${id} not found.`);
      const [nodeId = null] = await nodesIn(found.group);
      return { ...found, nodeId };
    },
  };
}
