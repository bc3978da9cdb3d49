import type { WriteOptions } from '@/agent/cluster/kv/kv-store';
import type { KvRecord } from '@/common/fleet/kv';
import type { CallAgent } from './local-client';

/** The CLI's client for the zone's key-value store. Every call may throw {AppError}. */
export interface KvClient {
  get(key: string): Promise<KvRecord>;
  list(prefix: string): Promise<readonly KvRecord[]>;
  put(key: string, value: string, options: WriteOptions): Promise<KvRecord>;
  delete(key: string, options: Pick<WriteOptions, 'version'>): Promise<void>;
}

export function createKvClient(call: CallAgent): KvClient {
  const path = (key: string, { ttlMs, version }: WriteOptions = {}) => {
    const query = new URLSearchParams();
    if (ttlMs !== undefined) query.set('ttl', String(ttlMs / 1_000));
    if (version !== undefined) query.set('version', version);
    return `/v1/kv/${encodeURIComponent(key)}?${query}`;
  };
  return {
    get: (key) => call({ method: 'GET', path: path(key) }),
    list: (prefix) => call({ method: 'GET', path: `/v1/kv?${new URLSearchParams({ prefix })}` }),
    put: (key, value, options) => call({ method: 'PUT', path: path(key, options), body: value }),
    async delete(key, options) {
      await call({ method: 'DELETE', path: path(key, options) });
    },
  };
}
