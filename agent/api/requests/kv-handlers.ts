import { KV_LIMITS, type KvList } from '@/common/fleet/kv';
import type { Operations } from '../operations';
import type { RequestHandlers } from './request-dispatcher';

/** Gives server users access to the key-value store of this agent's zone. */
export function kvHandlers(kv: Operations['kv'], zone: () => string) {
  return {
    'kv-list': ({ prefix }): KvList => {
      const all = kv().list(prefix);
      const records = all
        .slice(0, KV_LIMITS.listed)
        .map((record) => ({ ...record, value: record.value.slice(0, KV_LIMITS.shownLength) }));
      return { zone: zone(), records, more: all.length - records.length };
    },
    'kv-get': ({ key }) => kv().get(key) ?? null,
    'kv-put': ({ key, value, ...options }) => kv().put(key, value, options),
    'kv-delete': ({ key, version }) => {
      kv().delete(key, { version });
      return true;
    },
  } satisfies RequestHandlers;
}
