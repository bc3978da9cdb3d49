import { GOSSIP_STARTING } from '@/agent/cluster/cluster-api';
import { AppError } from '@/common/base/errors';
import { parseJson } from '@/common/base/json';
import { type NodeAlertRequest, nodeAlertRequest } from '@/common/protocol/node-alerts';
import { CHECK_ROUTES } from './check-routes';
import { CLUSTER_ROUTES } from './cluster-routes';
import { COMPLIANCE_ROUTES } from './compliance-routes';
import { DETECTION_ROUTES } from './detection-routes';
import { DIAGNOSTIC_ROUTES } from './diagnostic-routes';
import { DOCKER_ROUTES } from './docker-routes';
import { evaluateForm, evaluateRequest, originalList } from './evaluator-routes';
import type { LocalCall } from './http-call';
import { KV_ROUTES } from './kv-routes';
import type { LocalApi } from './local-api';
import { METRIC_ROUTES } from './metric-routes';
import { MODULE_ROUTES } from './module-routes';
import { ORIGINAL_AGENT_ROUTES } from './original-agent-routes';
import { ORIGINAL_CLUSTER_ROUTES } from './original-cluster-routes';
import { ROLE_ROUTES } from './role-routes';
import { type Handlers, type Route, routesOf } from './route';

export const AGENT_HANDLERS = {
  info: (api) => api.info(),
  settings: (api) => api.settings(),
  handlers: (api) => api.handlers(),
  collectors: (api) => api.collectors(),
  collector: (api, name) => api.collector(name),
  run: (api, name) => api.run(name),
  functions: (api) => api.functions(),
  evaluate: (api, _name, body) => evaluateRequest(api, body),
  askAlerts: (api, _name, body) => api.askAlerts(alertRequestOf(body)),
  changeKey(api) {
    api.changeKey();
    return { changing: true };
  },
  async retire(api) {
    await api.retire();
    return { retired: true };
  },
  endPatchTurn: (api) => api.endPatchTurn(),
  stop(api) {
    api.stop();
    return { stopping: true };
  },
} satisfies Handlers<'agent'>;

export const ROUTES: readonly Route[] = [
  ...routesOf('agent', AGENT_HANDLERS),
  ...CHECK_ROUTES,
  ...CLUSTER_ROUTES,
  ...ORIGINAL_CLUSTER_ROUTES,
  ...COMPLIANCE_ROUTES,
  ...DETECTION_ROUTES,
  ...ROLE_ROUTES,
  ...METRIC_ROUTES,
  ...KV_ROUTES,
  ...DIAGNOSTIC_ROUTES,
  ...DOCKER_ROUTES,
  ...ORIGINAL_AGENT_ROUTES,
  {
    method: 'GET',
    path: /^\/api$/,
    answer: async () => (await import('./route-index')).routeIndex(ROUTES),
  },
  ...MODULE_ROUTES,
  { method: 'GET', path: /^\/agent\/evaluator\/list$/, answer: (api) => originalList(api) },
  {
    method: 'POST',
    path: /^\/agent\/evaluator\/eval$/,
    answer: (api, _name, body) => evaluateForm(api, body),
  },
];

/** @throws {AppError} INVALID */
function alertRequestOf(body: string): NodeAlertRequest {
  const read = nodeAlertRequest.safeParse(parseJson(body));
  if (read.success) return read.data;
  const [issue] = read.error.issues;
  throw new AppError('INVALID', `${issue?.path.join('.') || 'the request'}: ${issue?.message}.`);
}

/** @throws {AppError} NOT_FOUND for an unknown path or method, or any API error */
export async function respond(api: LocalApi, call: LocalCall): Promise<unknown> {
  const { method, pathname } = call;
  const samePath = ROUTES.filter((route) => route.path.test(pathname));
  if (samePath.length === 0 && /[^/]\/$/.test(pathname)) {
    return respond(api, { ...call, pathname: pathname.slice(0, -1) });
  }
  const route = samePath.find((candidate) => candidate.method === method);
  if (route === undefined) {
    const [other] = samePath;
    throw new AppError(
      'NOT_FOUND',
      other === undefined
        ? `${pathname} not found; GET /api lists all calls.`
        : `${pathname} accepts ${samePath.map((each) => each.method).join(' or ')}, not ${method}.`,
    );
  }
  return respondBy(route, api, call);
}

/**
 * A call that needs gossip waits for a pending start, such as after a change of key or zone.
 * @throws {AppError} INVALID for a badly encoded name, or any API error
 */
export async function respondBy(
  route: Route,
  api: LocalApi,
  { pathname, query, body }: LocalCall,
): Promise<unknown> {
  const [, name = ''] = route.path.exec(pathname) ?? [];
  const run = (): unknown => route.answer(api, decode(name), body, query);
  try {
    return await run();
  } catch (error) {
    if (!AppError.is(error) || error.reasonCode !== GOSSIP_STARTING) throw error;
    await api.gossipIdle();
    return run();
  }
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw new AppError('INVALID', `Invalid URL encoding in ${text}.`);
  }
}
