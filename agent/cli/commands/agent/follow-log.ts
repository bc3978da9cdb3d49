import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { formatLogLine } from '@/common/node/log-line';
import { defineCommand } from '../../define-command';

const POLL_MS = 250;

export default defineCommand({
  path: 'agent follow-log',
  summary: 'Stream the agent log, including debug messages, until interrupted.',
  options: {},
  arguments: { part: z.string().default('').describe('Log part, such as gossip. Default: all.') },
  async run({ arguments: { part }, agent, out }) {
    const client = await agent();
    let { cursor } = await client.followLog(part);
    out.line(`Following ${part || 'all parts'}. Press Ctrl-C to stop.`);
    for (;;) {
      await sleep(POLL_MS);
      const next = await client.followLog(part, cursor);
      if (next.dropped > 0) out.error(`${next.dropped} records were dropped`);
      for (const record of next.records) out.line(formatLogLine(record, out.colors).trimEnd());
      cursor = next.cursor;
    }
  },
});
