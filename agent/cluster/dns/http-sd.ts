import { socketAddressText } from '@/agent/config/socket-address';
import { AppError } from '@/common/base/errors';
import { portNumber } from '@/common/base/pack-service';
import { compileGroupSet } from '@/common/expression/group-set/group-set';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import { preferredTargets, type ServiceTarget } from '@/common/fleet/service-members';
import { type CatalogNode, findMembers } from './service-catalog';

export interface TargetGroup {
  readonly targets: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

const PARAMETERS = ['group', 'service', 'role', 'zone', 'port', 'health'];

/**
 * Targets in the format of Prometheus `http_sd_configs`.
 * @throws {AppError} INVALID for an unknown parameter, an invalid group set or a missing port
 */
export function httpSdTargets(
  catalog: readonly CatalogNode[],
  query: URLSearchParams,
  ports: ReadonlyMap<string, number>,
): TargetGroup[] {
  const unknown = [...query.keys()].find((key) => !PARAMETERS.includes(key));
  if (unknown !== undefined) {
    throw new AppError('INVALID', `Unknown parameter ${unknown}. Use ${PARAMETERS.join(', ')}.`);
  }
  const [group, role, zone] = [query.get('group'), query.get('role'), query.get('zone')];
  const service = query.get('service');
  if (service !== null && role !== null)
    throw new AppError('INVALID', 'Use service or role, not both.');
  const port = readPort(query, ports);
  const health = query.get('health') ?? 'passing';
  if (health !== 'passing' && health !== 'any') {
    throw new AppError('INVALID', 'Invalid health. Use passing or any.');
  }
  const inGroup = compileGroupSet(readGroupSet(group ?? '*'));
  const nodes = catalog.filter(
    ({ member }) => inGroup(new Set(member.groups)) && (zone === null || member.zone === zone),
  );
  const found = service === null ? nodeTargets(nodes, role) : serviceTargets(nodes, service, ports);
  // After an error, Prometheus keeps its old targets, so a role without members must not fail.
  if (port === undefined && service === null && role === null && found.length === 0)
    throw missingPort();
  return found.flatMap(({ node: { member }, targets, isPassing }) => {
    if (health === 'passing' && !isPassing) return [];
    const sockets = preferredTargets(targets).map((target) => {
      const used = port ?? target.port;
      if (used === null) throw missingPort();
      return socketAddressText(target.address, used);
    });
    const labels = {
      __meta_opsbro_id: member.id,
      __meta_opsbro_name: member.name,
      __meta_opsbro_zone: member.zone,
      __meta_opsbro_groups: `,${member.groups.join(',')},`,
      __meta_opsbro_roles: `,${member.roles.join(',')},`,
      __meta_opsbro_health: isPassing ? 'passing' : 'failing',
    };
    return sockets.length === 0 ? [] : [{ targets: [...new Set(sockets)], labels }];
  });
}

/** @returns `undefined` if each target has its own port */
function readPort(query: URLSearchParams, ports: ReadonlyMap<string, number>): number | undefined {
  const name = query.get('role') ?? query.get('group') ?? '';
  const given = query.get('port') ?? (query.has('service') ? undefined : ports.get(name));
  if (given === undefined) return undefined;
  if (!portNumber.safeParse(Number(given)).success) throw missingPort();
  return Number(given);
}

interface FoundNode {
  readonly node: CatalogNode;
  readonly targets: readonly ServiceTarget[];
  readonly isPassing: boolean;
}

function serviceTargets(
  nodes: readonly CatalogNode[],
  service: string,
  ports: ReadonlyMap<string, number>,
): FoundNode[] {
  return findMembers(nodes, ({ name }) => name === service).map(
    ({ id, node, targets, excludedBy }) => ({
      node,
      targets: targets.map(({ address, port }) => ({ address, port: ports.get(id) ?? port })),
      isPassing: excludedBy === null,
    }),
  );
}

/** A drained node stays listed, so that it is still scraped. */
function nodeTargets(nodes: readonly CatalogNode[], role: string | null): FoundNode[] {
  if (role !== null) {
    return findMembers(nodes, ({ id }) => id === role).map(({ node, targets, excludedBy }) => ({
      node,
      targets,
      isPassing: excludedBy === null || excludedBy === 'draining',
    }));
  }
  return nodes.map((node) => ({
    node,
    targets: node.addresses.map((address) => ({ address, port: null })),
    isPassing: node.isHealthy,
  }));
}

function missingPort(): AppError {
  return new AppError('INVALID', 'Specify a port from 1 to 65535 with ?port= or in dns.ports.');
}
