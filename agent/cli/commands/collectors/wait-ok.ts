import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { duration } from '@/agent/config/setting-schemas';
import { formatDuration } from '@/common/base/duration';
import { systemClock } from '@/common/node/system-clock';
import { defineCommand } from '../../define-command';
import { stateText } from '../../format/collector-text';

const ASK_EVERY_MS = 200;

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
    const untilMs = systemClock.nowMs() + options.timeout;
    for (;;) {
      const { state, reason, fix } = await client.collector(name);
      if (state === 'ok') {
        out.line(`${stateText(state, out)} ${name}`);
        return 0;
      }
      if (systemClock.nowMs() >= untilMs) {
        const waited = formatDuration(options.timeout);
        out.error(`${name} is not ok after ${waited}: ${stateText(state, out)}, ${reason}`);
        if (fix !== '') out.error(`→ ${fix}`);
        return 1;
      }
      await sleep(ASK_EVERY_MS);
    }
  },
});
