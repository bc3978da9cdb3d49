import { AppError } from '@/common/base/errors';
import { parseJson } from '@/common/base/json';
import type { RoleDescriptor } from '@/common/monitoring/role';
import type { LocalApi } from './local-api';
import { type Handlers, type Route, routesOf } from './route';

export const ROLE_HANDLERS = {
  roles: (api) => api.roles(),
  explainRole: (api, name) => api.explainRole(name),
} satisfies Handlers<'roles'>;

/** Role routes: native under `/v1`, and as services of the original OpsBro. */
export const ROLE_ROUTES: readonly Route[] = [
  ...routesOf('roles', ROLE_HANDLERS),
  { method: 'GET', path: /^\/v1\/roles\/([^/]+)$/, answer: (api, name) => api.role(name) },
  ...['v1/roles', 'monitoring/services', 'agent/services'].flatMap((folder): Route[] => {
    const path = new RegExp(`^/${folder}/([^/]+)$`);
    return [
      { method: 'PUT', path, answer: (api, name, body) => api.defineRole(name, documentOf(body)) },
      {
        method: 'DELETE',
        path,
        answer: async (api, name) => ({ removed: await api.removeRole(name) }),
      },
    ];
  }),
  ...['state', 'monitoring', 'agent'].map(
    (folder): Route => ({
      method: 'GET',
      path: new RegExp(`^/${folder}/services$`),
      answer: originalServices,
    }),
  ),
  ...['state', 'monitoring', 'agent'].map(
    (folder): Route => ({
      method: 'GET',
      path: new RegExp(`^/${folder}/services/([^/]+)$`),
      answer: (api, name) => originalService(api.role(name), api.info().name),
    }),
  ),
];

const FORM = 'Expected a role as JSON: {"summary": "…", "healthy_if": "…"}.';

/** @throws {AppError} INVALID */
function documentOf(body: string): object {
  const document = parseJson(body);
  if (typeof document === 'object' && document !== null && !Array.isArray(document)) {
    return document;
  }
  throw new AppError('INVALID', FORM);
}

/** All services by name. */
export function originalServices(api: LocalApi) {
  const { name } = api.info();
  return Object.fromEntries(
    api.roles().map((descriptor) => [descriptor.id, originalService(descriptor, name)]),
  );
}

/** The original uses the same state IDs for services and checks. */
const STATE_IDS = { passing: 0, failing: 2, unknown: 3 } as const;

/** Lists only this agent as a member. */
function originalService(
  { id, pack, level, summary, group, health, reason }: RoleDescriptor,
  node: string,
) {
  const passing = health === 'passing' ? [node] : [];
  const failing = health === 'failing' ? [node] : [];
  return {
    name: id,
    display_name: summary,
    pack_name: pack,
    pack_level: level,
    if_group: group === '' ? '*' : group,
    state_id: STATE_IDS[health],
    output: reason,
    members: [node],
    passing: passing.length,
    'passing-members': passing,
    failing: failing.length,
    'failing-members': failing,
  };
}
