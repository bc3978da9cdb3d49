import { fetchText } from '@/agent/collectors/network/fetch-text';

/** A data source in Grafana's HTTP API, without its write-only secrets. */
export interface DataSource {
  readonly uid: string;
  readonly name: string;
  readonly type: string;
  readonly url: string;
  readonly jsonData: Readonly<Record<string, string>>;
}

export interface GrafanaApi {
  readonly url: string;
  readonly token: string;
  readonly signal: AbortSignal;
}

/** Grafana denied access. */
export class GrafanaAccessError extends Error {}

/**
 * The Graphite and Prometheus data sources of a server.
 * @param server without a trailing slash
 */
export function dataSourcesOf(server: string): readonly DataSource[] {
  return [
    {
      uid: 'opsbro-graphite',
      name: 'OpsBro',
      type: 'graphite',
      url: `${server}/api/graphite`,
      jsonData: { graphiteVersion: '1.1', graphiteType: 'default' },
    },
    {
      uid: 'opsbro-prometheus',
      name: 'OpsBro PromQL',
      type: 'prometheus',
      url: `${server}/api/prometheus`,
      jsonData: { httpMethod: 'POST' },
    },
  ];
}

/**
 * Creates a data source, or restores its target. Others are left alone.
 * Source: https://grafana.com/docs/grafana/latest/developers/http_api/data_source/
 * @param isFresh forces a write, because secrets cannot be compared
 * @returns whether anything was written
 * @throws {GrafanaAccessError} for an unauthorised token; {Error} for other failures
 */
export async function register(
  source: DataSource,
  { password, isFresh }: { readonly password: string; readonly isFresh: boolean },
  api: GrafanaApi,
): Promise<boolean> {
  const path = `/api/datasources/uid/${source.uid}`;
  const found = await call(api, path);
  const isThere = found.status !== 404;
  if (isThere && !isFresh && isSame(source, JSON.parse(found.text) as Partial<DataSource>)) {
    return false;
  }
  const body = {
    ...source,
    access: 'proxy',
    basicAuth: true,
    basicAuthUser: 'grafana',
    secureJsonData: { basicAuthPassword: password },
  };
  await call(api, isThere ? path : '/api/datasources', {
    method: isThere ? 'PUT' : 'POST',
    body: JSON.stringify(body),
  });
  return true;
}

function isSame(source: DataSource, found: Partial<DataSource>): boolean {
  return (['name', 'type', 'url'] as const).every((key) => found[key] === source[key]);
}

async function call(
  { url, token, signal }: GrafanaApi,
  path: string,
  change?: { readonly method: 'POST' | 'PUT'; readonly body: string },
) {
  const answer = await fetchText({
    url: `${url}${path}`,
    headers: {
      authorization: `Bearer ${token}`,
      accept: 'application/json',
      ...(change !== undefined && { 'content-type': 'application/json' }),
    },
    ...change,
    signal,
  });
  const { status } = answer;
  if (status === 401 || status === 403) {
    throw new GrafanaAccessError(`Grafana returned HTTP ${status}`);
  }
  if (status === 200 || (status === 404 && change === undefined)) return answer;
  const detail = answer.text.replace(/\s+/g, ' ').slice(0, 200);
  throw new Error(`Grafana returned HTTP ${status} for ${path}: ${detail}`);
}
