import { z } from 'zod';
import { HOUR_MS } from '@/common/metrics/series/roll-up';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import { rangeOptions } from '../../range-options';

export default defineCommand({
  path: 'ts dump',
  summary: "Print a metric's samples with UTC timestamps.",
  options: {
    ...rangeOptions,
    hours: z
      .boolean()
      .default(false)
      .describe('Print hourly rollups (one year): min, max, mean, last, count.'),
    json: jsonOption,
  },
  arguments: { name: z.string().describe('Metric name from "opsbro ts list".') },
  async run({ options, arguments: { name }, agent, out }) {
    const { from, until, hours, json } = options;
    const dump = await (await agent()).metrics.dump(name, { from, until });
    if (json) {
      out.json(dump);
    } else if (hours) {
      for (const { hour, min, max, sum, count, last } of dump.hours) {
        out.line([timeText(hour * HOUR_MS), min, max, sum / count, last, count].join(' '));
      }
    } else {
      for (const [atMs, value] of dump.samples) out.line(`${timeText(atMs)} ${value}`);
    }
    return (hours ? dump.hours : dump.samples).length > 0 ? 0 : 1;
  },
});

function timeText(atMs: number): string {
  return new Date(atMs).toISOString();
}
