import { RawResponse } from '@/agent/platform/raw-response';
import { AppError } from '@/common/base/errors';
import { parseJson } from '@/common/base/json';
import { GRAPHITE_TYPES } from '@/common/metrics/graphite/http-api';
import { EXPOSITION_TYPE, writeExposition } from '@/common/metrics/promql/write-exposition';
import type { LocalApi } from './local-api';
import { type Handlers, type Route, routesOf } from './route';

const GRAPHITE =
  /^\/(render|metric\/find|metrics\/find|metrics\/expand|functions|version|tags(?:\/[^/]+){0,2})\/?$/;
const PROMETHEUS = /^\/api\/v1\/([\w/]+)$/;

/**
 * Prometheus' `/metrics`, the original's `/list` and `/_ui_list`, and the Graphite and Prometheus
 * query APIs. The HTTP port also serves these, so they must be read-only and expose only samples.
 */
export const READING_METRIC_ROUTES: readonly Route[] = [
  {
    method: 'GET',
    path: /^\/metrics$/,
    answer: (api) => new RawResponse(200, EXPOSITION_TYPE, writeExposition(newest(api))),
  },
  {
    method: 'GET',
    path: /^\/list(?:\/([^/]*))?$/,
    answer: async (api, start) => (await api.metrics()).list(start).map(({ name }) => name),
  },
  {
    method: 'GET',
    path: /^\/_ui_list(?:\/([^/]*))?$/,
    answer: async (api, key) => (await api.metrics()).below(key),
  },
  ...(['GET', 'POST'] as const).flatMap((method): Route[] => [
    { method, path: GRAPHITE, answer: graphite },
    { method, path: PROMETHEUS, answer: prometheus },
  ]),
];

export const METRIC_HANDLERS = {
  list: async (api, _name, _body, query) => (await api.metrics()).list(query.get('start') ?? ''),
  dump: async (api, name, _body, query) => (await api.metrics()).dump(name, query),
  put: async (api, _name, body) => ({ name: (await api.metrics()).put(parseJson(body)) }),
} satisfies Handlers<'metrics'>;

/** Metric routes: third-party formats, and native under `/v1`. */
export const METRIC_ROUTES: readonly Route[] = [
  ...routesOf('metrics', METRIC_HANDLERS),
  ...READING_METRIC_ROUTES,
];

/** The latest result of each collector. */
function newest(api: LocalApi) {
  return api.collectors().flatMap(({ collector }) => api.collector(collector).data?.samples ?? []);
}

/** The default format is JSON, as in the original; Graphite's is an image. */
async function graphite(api: LocalApi, path: string, body: string, query: URLSearchParams) {
  const given = withForm(query, body);
  if (path === 'render' && !given.has('format')) given.set('format', 'json');
  const answer = await (await api.metrics()).graphite(path.replace('metric/', 'metrics/'), given);
  return answer.is === 'json'
    ? answer.value
    : new RawResponse(200, GRAPHITE_TYPES[answer.is], answer.text);
}

async function prometheus(api: LocalApi, path: string, body: string, query: URLSearchParams) {
  try {
    const text = await (await api.metrics()).prometheus(path, withForm(query, body));
    return new RawResponse(200, 'application/json', `${text}\n`);
  } catch (error) {
    if (!AppError.is(error)) throw error;
    const status = error.code === 'NOT_FOUND' ? 404 : 400;
    const body = { status: 'error', errorType: 'bad_data', error: error.message };
    return new RawResponse(status, 'application/json', `${JSON.stringify(body)}\n`);
  }
}

/** Grafana sends queries that are too long for a URL as a form. */
function withForm(query: URLSearchParams, body: string): URLSearchParams {
  return new URLSearchParams([...query, ...new URLSearchParams(body)]);
}
