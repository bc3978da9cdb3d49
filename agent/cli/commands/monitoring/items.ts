import { z } from 'zod';
import { rankOf } from '@/common/base/check-counts';
import { formatDuration } from '@/common/base/duration';
import { systemClock } from '@/common/node/system-clock';
import { defineCommand } from '../../define-command';
import { checkStateText } from '../../format/check-text';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'monitoring items',
  summary: 'Show the status of each service, mount and other item, problems first.',
  options: { json: jsonOption },
  arguments: {
    check: z.string().optional().describe('A check, such as linux.disks. Default: all.'),
  },
  async run({ options, arguments: { check }, agent, out }) {
    const client = await agent();
    const reports = check === undefined ? await client.checks() : [await client.check(check)];
    const items = reports
      .flatMap((report) => (report.items ?? []).map((item) => ({ check: report.id, ...item })))
      .sort((a, b) => rankOf(a.state) - rankOf(b.state));
    if (options.json) out.json(items);
    else if (items.length === 0) out.line('no items');
    else {
      await out.table({
        columns: [
          { title: 'state' },
          { title: 'check' },
          { title: 'item' },
          { title: 'for', align: 'right' },
          { title: 'output', flexible: true },
        ],
        rows: items.map((item) => [
          checkStateText(item.isOutdated ? 'stale' : item.state, out),
          item.check,
          item.name,
          formatDuration(systemClock.wallMs() - item.sinceMs),
          item.output.split('\n', 1)[0] ?? '',
        ]),
      });
    }
    return 0;
  },
});
