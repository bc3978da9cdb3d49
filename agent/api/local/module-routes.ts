import { parseJson } from '@/common/base/json';
import { CONFIGURATION_ROUTES } from './configuration-routes';
import type { Route } from './local-routes';
import { RAFT_ROUTES } from './raft-routes';

/** Also served on the HTTP port, where Prometheus reads it. */
export const HTTP_SD_ROUTE: Route = {
  method: 'GET',
  path: /^\/v1\/http-sd$/,
  answer: (api, _name, _body, query) => api.modules().get('dns').httpSd(query),
};

export const MODULE_ROUTES: readonly Route[] = [
  { method: 'GET', path: /^\/v1\/modules$/, answer: (api) => api.modules().status() },
  { method: 'GET', path: /^\/v1\/dns$/, answer: (api) => api.modules().get('dns').names() },
  HTTP_SD_ROUTE,
  ...RAFT_ROUTES,
  ...CONFIGURATION_ROUTES,
  {
    method: 'POST',
    path: /^\/v1\/exec\/([^/]+)$/,
    answer: (api, node, body) => api.modules().relayExecution(node, parseJson(body)),
  },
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
