import { z } from 'zod';
import type { CheckHistoryEntry } from '@/common/monitoring/check-report';
import { defineCommand } from '../../define-command';
import { checkStateText } from '../../format/check-text';
import { timestampText } from '../../format/timestamp-text';
import { jsonOption } from '../../json-option';
import type { Output } from '../../output';

export default defineCommand({
  path: 'monitoring history',
  summary: 'List check events, oldest first.',
  options: {
    item: z.string().min(1).optional().describe('List the events of one item, such as /data.'),
    json: jsonOption,
  },
  arguments: {},
  async run({ options, agent, out }) {
    const client = await agent();
    const entries = await (options.item === undefined
      ? client.checkHistory()
      : client.itemHistory(options.item));
    if (options.json) {
      out.json(entries);
      return 0;
    }
    if (entries.length === 0) {
      out.line('no events yet');
      return 0;
    }
    await out.table({
      columns: [
        { title: 'time (UTC)' },
        { title: 'check' },
        { title: 'event' },
        { title: 'output', flexible: true },
      ],
      rows: entries.map((entry) => [
        timestampText(entry.atMs),
        entry.check,
        what(entry, out),
        entry.output.split('\n')[0] ?? '',
      ]),
    });
    return 0;
  },
});

function what(entry: CheckHistoryEntry, out: Output): string {
  if (entry.kind === 'state') {
    return `${checkStateText(entry.from, out)} → ${checkStateText(entry.to, out)}`;
  }
  if (entry.kind === 'attempt') return `attempt ${entry.attempt}`;
  const percent = `${Math.round(entry.changePercent)} %`;
  return `${entry.kind === 'flapping-started' ? 'flapping started' : 'flapping ended'} (${percent})`;
}
