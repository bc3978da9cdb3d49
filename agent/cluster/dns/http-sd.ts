import { socketAddressText } from '@/agent/config/socket-address';
import { AppError } from '@/common/base/errors';
import { compileGroupSet } from '@/common/expression/group-set/group-set';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import type { CatalogNode } from './service-catalog';

export interface TargetGroup {
  readonly targets: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

const PARAMETERS = ['group', 'role', 'zone', 'port', 'health'];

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
  const port = Number(query.get('port') ?? ports.get(role ?? group ?? ''));
  if (!Number.isInteger(port) || port < 1 || port > 65_535) {
    throw new AppError('INVALID', 'Specify a port from 1 to 65535 with ?port= or in dns.ports.');
  }
  const health = query.get('health') ?? 'passing';
  if (health !== 'passing' && health !== 'any') {
    throw new AppError('INVALID', 'Invalid health. Use passing or any.');
  }
  const inGroup = compileGroupSet(readGroupSet(group ?? '*'));
  return catalog.flatMap(({ member, addresses: [address], isHealthy, passingRoles }) => {
    const isPassing = role === null ? isHealthy : passingRoles.includes(role);
    const isSelected =
      inGroup(new Set(member.groups)) &&
      (role === null || member.roles.includes(role)) &&
      (zone === null || member.zone === zone);
    if (address === undefined || !isSelected || (health === 'passing' && !isPassing)) return [];
    const labels = {
      __meta_opsbro_id: member.id,
      __meta_opsbro_name: member.name,
      __meta_opsbro_zone: member.zone,
      __meta_opsbro_groups: `,${member.groups.join(',')},`,
      __meta_opsbro_roles: `,${member.roles.join(',')},`,
      __meta_opsbro_health: isPassing ? 'passing' : 'failing',
    };
    return [{ targets: [socketAddressText(address, port)], labels }];
  });
}
