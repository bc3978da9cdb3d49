import type { Database } from '@/server/db/database';
import type { Lifecycle } from '@/server/platform/jobs/lifecycle';
import { createRoleService, type RoleServiceDeps } from './role-service';
import { createRoleStore } from './role-store';
import { expireServiceClients } from './service-client-store';

type RoleModuleDeps = Omit<RoleServiceDeps, 'roles'> & {
  readonly database: Database;
  readonly lifecycle: Lifecycle;
};

export function openRoleModule(deps: RoleModuleDeps) {
  const { database, lifecycle } = deps;
  lifecycle.onExpire('service clients', (nowMs) => expireServiceClients(database, nowMs));
  return createRoleService({ ...deps, roles: createRoleStore(database) });
}
