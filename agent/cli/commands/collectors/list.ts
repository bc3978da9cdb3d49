import { z } from 'zod';
import { formatAgo, formatDuration } from '@/common/base/duration';
import { systemClock } from '@/common/node/system-clock';
import { defineCommand } from '../../define-command';
import { countStates, countsText, stateText } from '../../format/collector-text';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'collectors list',
  summary: 'List collectors with status and cost.',
  options: {
    json: jsonOption,
    names: z.boolean().default(false).describe('Print only names, one per line.'),
  },
  arguments: {},
  async run({ options, agent, out }) {
    const collectors = [...(await (await agent()).collectors())].sort((left, right) =>
      left.collector.localeCompare(right.collector),
    );
    if (options.json) {
      out.json(collectors);
      return 0;
    }
    if (options.names) {
      for (const { collector } of collectors) out.line(collector);
      return 0;
    }
    const nowMs = systemClock.wallMs();
    await out.table({
      columns: [
        { title: 'collector' },
        { title: 'state' },
        { title: 'interval', align: 'right' },
        { title: 'last run', align: 'right' },
        { title: 'duration', align: 'right' },
        { title: 'series', align: 'right' },
        { title: 'description', flexible: true },
      ],
      rows: collectors.map((each) => [
        each.collector,
        stateText(each.state, out),
        formatDuration(each.intervalMs),
        each.lastRunMs === null ? '–' : formatAgo(each.lastRunMs, nowMs),
        each.runs === 0 ? '–' : formatDuration(each.durationMsMean),
        each.seriesCount === 0 ? '–' : String(each.seriesCount),
        each.summary,
      ]),
    });
    out.line();
    out.line(countsText(countStates(collectors), out));
    return 0;
  },
});
