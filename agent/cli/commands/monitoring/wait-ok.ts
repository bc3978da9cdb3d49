import { z } from 'zod';
import { duration } from '@/agent/config/setting-schemas';
import { formatDuration } from '@/common/base/duration';
import { defineCommand } from '../../define-command';
import { checkNote, checkStateText } from '../../format/check-text';
import { waitUntil } from '../../wait-until';

export default defineCommand({
  path: 'monitoring wait-ok',
  summary: 'Wait until a check is ok. Exits 1 on timeout.',
  options: {
    timeout: duration({ minMs: 0, maxMs: 86_400_000 })
      .default(30_000)
      .describe('Timeout. Default: 30s.'),
  },
  arguments: { name: z.string().describe('A check, such as linux.memory.') },
  async run({ options, arguments: { name }, agent, out }) {
    const client = await agent();
    const check = await waitUntil({
      out,
      timeoutMs: options.timeout,
      ask: () => client.check(name),
      isDone: ({ state }) => state === 'ok',
      describe: () => `waiting for the check ${name}`,
    });
    if (check.state === 'ok') {
      out.line(`${checkStateText('ok', out)} ${check.id}: ${checkNote(check)}`);
      return 0;
    }
    const waited = formatDuration(options.timeout);
    const state = checkStateText(check.state, out);
    out.error(`${check.id} is not ok after ${waited}: ${state}, ${checkNote(check)}`);
    return 1;
  },
});
