import { parseJson } from '@/common/base/json';
import { CONFIGURATION_ROUTES } from './configuration-routes';
import { RAFT_ROUTES } from './raft-routes';
import { type Handlers, type Route, routesOf } from './route';

/** Also served on the HTTP port, where Prometheus reads it. */
export const HTTP_SD_ROUTE: Route = {
  method: 'GET',
  path: /^\/v1\/http-sd$/,
  answer: (api, _name, _body, query) => api.modules().get('dns').httpSd(query),
};

export const MODULE_HANDLERS = {
  status: (api) => api.modules().status(),
  dnsNames: (api) => api.modules().get('dns').names(),
  callExecutor: (api, node, body) => api.modules().relayExecution(node, parseJson(body)),
} satisfies Handlers<'modules'>;

export const MODULE_ROUTES: readonly Route[] = [
  ...routesOf('modules', MODULE_HANDLERS),
  HTTP_SD_ROUTE,
  ...RAFT_ROUTES,
  ...CONFIGURATION_ROUTES,
  {
    method: 'GET',
    path: /^\/exec\/([^/]+)$/,
    answer(api, group, _body, query) {
      // An unescaped + in a query is decoded as a space.
      const command = Buffer.from((query.get('cmd') ?? '').replaceAll(' ', '+'), 'base64');
      return api.modules().get('exec').startRun(group, command.toString());
    },
  },
  {
    method: 'GET',
    path: /^\/exec-get\/([^/]+)$/,
    answer: (api, id) => api.modules().get('exec').describeRun(id),
  },
];
