import { z } from 'zod';
import type { CollectorDetail } from '@/agent/collectors/collector-detail';
import { defineCommand } from '../../define-command';
import { stateText, valueLines } from '../../format/collector-text';
import { jsonOption } from '../../json-option';
import type { Output } from '../../output';

export default defineCommand({
  path: 'collectors show',
  summary: 'Show the latest collected data.',
  options: {
    json: jsonOption,
    short: z.boolean().default(false).describe('Print one line per collector.'),
  },
  arguments: { name: z.string().optional().describe('Collector. Default: all.') },
  async run({ options, arguments: { name }, agent, out }) {
    const client = await agent();
    if (name !== undefined) {
      const detail = await client.collector(name);
      if (options.json) out.json(detail);
      else if (options.short) out.line(summaryLine(detail, out));
      else printDetail(detail, out);
      return detail.data === null ? 1 : 0;
    }
    const details: CollectorDetail[] = [];
    // One at a time, because there are more collectors than the agent accepts connections.
    for (const { collector } of await client.collectors())
      details.push(await client.collector(collector));
    details.sort((left, right) => left.collector.localeCompare(right.collector));
    if (options.json) out.json(details);
    else printAll(details, options.short, out);
    return 0;
  },
});

function printAll(details: readonly CollectorDetail[], isShort: boolean, out: Output): void {
  for (const line of details.flatMap<string>((each) =>
    (isShort ? summaryLine : valueLines)(each, out),
  )) {
    out.line(line);
  }
}

function summaryLine(detail: CollectorDetail, out: Output): string {
  const count = valueLines(detail, out).length;
  const note = detail.state === 'ok' ? `${count} value${count === 1 ? '' : 's'}` : detail.reason;
  return `${detail.collector.padEnd(20)} ${stateText(detail.state, out)}  ${note}`;
}

function printDetail(detail: CollectorDetail, out: Output): void {
  for (const line of valueLines(detail, out)) out.line(line);
  if (detail.state === 'ok') return;
  const { collector, state, reason, fix } = detail;
  const stale = detail.data === null ? 'has no data' : 'shows its last good data';
  out.error(`${collector} ${stale}: ${stateText(state, out)}, ${reason}`);
  if (fix !== '') out.error(`→ ${fix}`);
}
