import { z } from 'zod';
import { duration } from '@/agent/config/setting-schemas';
import { formatDuration } from '@/common/base/duration';
import { defineCommand } from '../../define-command';
import { stateText } from '../../format/collector-text';
import { waitUntil } from '../../wait-until';

export default defineCommand({
  path: 'collectors wait-ok',
  summary: 'Wait until a collector is ok. Exits 1 on timeout.',
  options: {
    timeout: duration({ minMs: 0, maxMs: 86_400_000 })
      .default(30_000)
      .describe('Timeout. Default: 30s.'),
  },
  arguments: { name: z.string().describe('Collector name.') },
  async run({ options, arguments: { name }, agent, out }) {
    const client = await agent();
    const { state, reason, fix } = await waitUntil({
      out,
      timeoutMs: options.timeout,
      ask: () => client.collector(name),
      isDone: (collector) => collector.state === 'ok',
      describe: () => `waiting for the collector ${name}`,
    });
    if (state === 'ok') {
      out.line(`${stateText(state, out)} ${name}`);
      return 0;
    }
    const waited = formatDuration(options.timeout);
    out.error(`${name} is not ok after ${waited}: ${stateText(state, out)}, ${reason}`);
    if (fix !== '') out.error(`→ ${fix}`);
    return 1;
  },
});
