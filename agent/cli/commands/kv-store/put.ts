import { z } from 'zod';
import { DURATION_FORM, formatDuration, parseDuration } from '@/common/base/duration';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import { negativeResult } from '../../negative-result';
import { versionOption } from '../../version-option';

const ttl = z.string().transform((text, context) => {
  const ms = /^\d{1,9}$/.test(text) ? Number(text) * 1_000 : parseDuration(text);
  if (ms !== undefined && ms > 0) return ms;
  context.addIssue({ code: 'custom', message: `expected seconds, or ${DURATION_FORM}` });
  return z.NEVER;
});

export default defineCommand({
  path: 'kv-store put',
  summary: 'Set a key across the zone. The last write wins. The previous value cannot be restored.',
  options: {
    ttl: ttl.optional().describe('Time to live, such as 30 (seconds) or 2h. Default: no expiry.'),
    cas: versionOption,
    json: jsonOption,
  },
  arguments: {
    key: z.string().describe('Key, such as web/weight.'),
    value: z.string().describe('Text up to 64 KiB. Do not store secrets: every agent has a copy.'),
  },
  async run({ options, arguments: { key, value }, agent, out }) {
    const { kv } = await agent();
    return negativeResult(out, async () => {
      const written = await kv.put(key, value, { ttlMs: options.ttl, version: options.cas });
      const until = options.ttl === undefined ? '' : ` for ${formatDuration(options.ttl)}`;
      if (options.json) out.json(written);
      else out.line(`Wrote ${key}${until}, version ${written.version}.`);
      return 0;
    });
  },
});
