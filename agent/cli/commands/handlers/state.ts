import type { HandlerReport } from '@/agent/alerting/handlers/handler-queue';
import { formatAgo } from '@/common/base/duration';
import { systemClock } from '@/common/node/system-clock';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import type { Paint } from '../../output';

const MARKS: Record<HandlerReport['state'], readonly [Paint, string]> = {
  idle: ['dim', '○ idle'],
  ok: ['green', '● ok'],
  error: ['red', '▲ error'],
  broken: ['red', '▲ invalid'],
};

export default defineCommand({
  path: 'handlers state',
  summary: 'Show handler activity and errors since the agent started.',
  options: { json: jsonOption },
  arguments: {},
  async run({ options, agent, out }) {
    const handlers = await (await agent()).handlers();
    if (options.json) {
      out.json(handlers);
      return 0;
    }
    const nowMs = systemClock.wallMs();
    await out.table({
      columns: [
        { title: 'state' },
        { title: 'handler' },
        { title: 'done', align: 'right' },
        { title: 'failed', align: 'right' },
        { title: 'dropped', align: 'right' },
        { title: 'last', align: 'right' },
        { title: 'result', flexible: true },
      ],
      rows: handlers.map(({ state, id, handled, failed, dropped, lastMs, text }) => [
        out.paint(...MARKS[state]),
        id,
        String(handled),
        String(failed),
        String(dropped),
        lastMs === null ? '' : formatAgo(lastMs, nowMs),
        text,
      ]),
    });
    return 0;
  },
});
