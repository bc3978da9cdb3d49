import { dashboardDescriptorOf } from '@/agent/packs/dashboard-descriptor';
import type { PackTree } from '@/agent/packs/pack-tree';
import { AppError } from '@/common/base/errors';
import { compileGroupSet } from '@/common/expression/group-set/group-set';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import type { DashboardDescriptor } from '@/common/metrics/dashboard';

/** The dashboards of all enabled packs, by ID. */
export function dashboardsOf({ packs }: PackTree): readonly DashboardDescriptor[] {
  return packs
    .flatMap((pack) => pack.files.dashboards)
    .filter(({ enabled }) => enabled)
    .map(dashboardDescriptorOf)
    .sort((a, b) => a.id.localeCompare(b.id));
}

/**
 * @param name `redis.redis`, or `redis` if unambiguous
 * @throws {AppError} NOT_FOUND
 */
export function findDashboard(
  descriptors: readonly DashboardDescriptor[],
  name: string,
): DashboardDescriptor {
  const exact = descriptors.find(({ id }) => id === name);
  const [found, other] = descriptors.filter((descriptor) => descriptor.name === name);
  if (exact !== undefined || (found !== undefined && other === undefined)) {
    return (exact ?? found) as DashboardDescriptor;
  }
  throw new AppError('NOT_FOUND', `Dashboard ${name} not found; see opsbro dashboards list.`);
}

/** Whether a dashboard applies to a node in these groups. */
export function isFor({ group }: DashboardDescriptor, groups: ReadonlySet<string>): boolean {
  return group.trim() === '' || compileGroupSet(readGroupSet(group))(groups);
}
