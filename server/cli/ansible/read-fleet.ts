import { chunked } from '@/common/base/chunked';
import { AppError } from '@/common/base/errors';
import type { NodeDetail } from '@/common/fleet/node';
import { ROLES_MAX, type RoleCounts } from '@/common/monitoring/role-view';
import type { CliTools } from '../define-command';

type Api = ReturnType<CliTools['client']>['api'];

export interface FleetNode extends NodeDetail {
  /** The services that it has, whatever their health. */
  readonly services: readonly string[];
}

interface Page<Row> {
  readonly rows: readonly Row[];
  readonly total: number;
}

const NODES_PAGE = 200;
const PARALLEL_REQUESTS = 8;
const ATTEMPTS = 3;

/**
 * Every admitted node that has an agent.
 * @throws if any part cannot be read completely
 */
export async function readFleet(api: Api): Promise<FleetNode[]> {
  const members = await readServices(api);
  const rows = await readPages(
    'The nodes',
    (page) => api.nodes.list.query({ page, pageSize: NODES_PAGE, agentsOnly: true }),
    ({ id }) => id,
  );
  // The list has neither zones nor addresses.
  const nodes: NodeDetail[] = [];
  for (const batch of chunked(rows, PARALLEL_REQUESTS))
    nodes.push(...(await Promise.all(batch.map(({ id }) => api.nodes.find.query({ nodeId: id })))));
  return nodes
    .filter(({ admission }) => admission === 'active')
    .map((node) => ({
      ...node,
      services: [...members].flatMap(([name, ids]) => (ids.has(node.id) ? name : [])).sort(),
    }));
}

/** Node IDs by service name. */
async function readServices(api: Api): Promise<Map<string, Set<string>>> {
  const services = await api.roles.list.query({ detected: true });
  if (services.length >= ROLES_MAX)
    throw new AppError(
      'CONFLICT',
      `The server lists at most ${ROLES_MAX} services, so the inventory could be incomplete. Remove unused roles.`,
    );
  const members = new Map<string, Set<string>>();
  for (const { name } of services) members.set(name, await readMembers(api, name));
  return members;
}

async function readMembers(api: Api, role: string): Promise<Set<string>> {
  const service = await api.roles.get.query({ role });
  if (service.name !== role)
    throw new AppError(
      'CONFLICT',
      `Cannot list the members of role ${role}, because only some nodes name it ${service.name}. Give it the same name on all nodes.`,
    );
  // No paging is needed while every member serves.
  if (service.serving === countMembers(service)) {
    const serving = new Set((await api.roles.resolve.query({ role })).map(({ nodeId }) => nodeId));
    if (serving.size === service.serving) return serving;
  }
  const members = await readPages(
    `The members of service ${role}`,
    async (page) => {
      const found = await api.roles.get.query({ role, page });
      return { rows: found.members, total: countMembers(found) };
    },
    (member) => `${member.nodeId} ${member.role}`,
  );
  return new Set(members.map(({ nodeId }) => nodeId));
}

function countMembers({ passing, failing, unknown, silent }: RoleCounts): number {
  return passing + failing + unknown + silent;
}

/** Starts again if rows moved between pages, because one could have been skipped. */
export async function readPages<Row>(
  subject: string,
  readPage: (page: number) => Promise<Page<Row>>,
  identify: (row: Row) => string,
): Promise<Row[]> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const first = await readPage(0);
    const rows = [...first.rows];
    for (let page = 1; rows.length < first.total; page++) {
      const next = await readPage(page);
      if (next.total !== first.total || next.rows.length === 0) break;
      rows.push(...next.rows);
    }
    if (new Set(rows.map(identify)).size === first.total) return rows;
  }
  throw new AppError(
    'CONFLICT',
    `${subject} kept changing while the inventory was read. Try again.`,
  );
}
