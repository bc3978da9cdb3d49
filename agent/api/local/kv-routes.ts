import { RawResponse } from '@/agent/platform/raw-response';
import { AppError } from '@/common/base/errors';
import type { LocalApi } from './local-api';
import { type Handlers, type Route, routesOf } from './route';

const TTL_SECONDS_MAX = 10 * 365 * 86_400;

export const KV_HANDLERS = {
  list: (api, _name, _body, query) => api.kv().list(query.get('prefix') ?? ''),
  get: (api, key) => found(api, key),
  put(api, key, body, query) {
    const ttlMs = ttlOf(query.get('ttl'));
    return api.kv().put(key, body, { ttlMs, version: query.get('version') ?? undefined });
  },
  delete(api, key, _body, query) {
    api.kv().delete(key, { version: query.get('version') ?? undefined });
    return { deleted: key };
  },
} satisfies Handlers<'kv'>;

/** Key-value routes: native under `/v1`, and compatible with the original OpsBro. */
export const KV_ROUTES: readonly Route[] = [
  ...routesOf('kv', KV_HANDLERS),
  {
    method: 'GET',
    path: /^\/kv$/,
    answer: (api) =>
      api
        .kv()
        .list('')
        .map(({ key }) => key),
  },
  {
    method: 'GET',
    path: /^\/kv\/(.+)$/,
    answer: (api, key) => new RawResponse(200, 'text/plain; charset=utf-8', found(api, key).value),
  },
  {
    method: 'GET',
    path: /^\/kv-meta\/changed\/(\d+)$/,
    answer: (api, seconds) =>
      api
        .kv()
        .list('')
        .filter(({ writtenMs }) => writtenMs >= Number(seconds) * 1_000)
        .map(({ key, value, version, writtenMs }) => [
          key,
          value,
          { modify_index: version, modify_time: Math.floor(writtenMs / 1_000) },
        ]),
  },
  { method: 'PUT', path: /^\/kv\/(.+)$/, answer: KV_HANDLERS.put },
  { method: 'DELETE', path: /^\/kv\/(.+)$/, answer: KV_HANDLERS.delete },
];

/** @throws {AppError} NOT_FOUND */
function found(api: LocalApi, key: string) {
  const record = api.kv().get(key);
  if (record !== undefined) return record;
  throw new AppError('NOT_FOUND', `Key ${key} not found.`);
}

function ttlOf(text: string | null): number | undefined {
  if (text === null) return undefined;
  const seconds = Number(text);
  if (seconds > 0 && seconds <= TTL_SECONDS_MAX) return Math.ceil(seconds * 1_000);
  throw new AppError('INVALID', `Invalid ttl. Expected 1 to ${TTL_SECONDS_MAX} seconds.`);
}
