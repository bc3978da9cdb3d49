import { z } from 'zod';
import type { LocalClient } from '@/agent/api/local/local-client';
import { formatDuration } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import type { KvRecord } from '@/common/fleet/kv';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import { negativeResult } from '../../negative-result';
import { timeoutOption } from '../../timeout-option';
import { waitUntil } from '../../wait-until';

export default defineCommand({
  path: 'kv-store wait-exists',
  summary: 'Wait for a key and print it. Exits 2 on timeout.',
  options: { timeout: timeoutOption(30_000), json: jsonOption },
  arguments: { key: z.string().describe('Key, such as web/weight.') },
  async run({ options, arguments: { key }, agent, out }) {
    const { kv } = await agent();
    return negativeResult(out, async () => {
      const found = await waitUntil({
        out,
        timeoutMs: options.timeout,
        ask: () => find(kv, key),
        isDone: (record) => record !== undefined,
        describe: () => `waiting for the key ${key}`,
      });
      if (found === undefined) {
        out.error(`Timed out after ${formatDuration(options.timeout)} waiting for key ${key}.`);
        return 2;
      }
      if (options.json) out.json(found);
      else out.line(`${key}::${found.value}`);
      return 0;
    });
  },
});

async function find(kv: LocalClient['kv'], key: string): Promise<KvRecord | undefined> {
  try {
    return await kv.get(key);
  } catch (error) {
    if (AppError.is(error) && error.code === 'NOT_FOUND') return undefined;
    throw error;
  }
}
