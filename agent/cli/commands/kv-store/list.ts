import { z } from 'zod';
import { formatAgo, formatDuration } from '@/common/base/duration';
import { systemClock } from '@/common/node/system-clock';
import { defineCommand } from '../../define-command';
import { cutText } from '../../format/text-width';
import { jsonOption } from '../../json-option';

const SHOWN_LENGTH = 120;

export default defineCommand({
  path: 'kv-store list',
  summary: "List the zone's keys, values and writers.",
  options: { json: jsonOption },
  arguments: { prefix: z.string().default('').describe('Filter by key prefix.') },
  async run({ options, arguments: { prefix }, agent, out }) {
    const records = await (await agent()).kv.list(prefix);
    if (options.json) {
      out.json(records);
      return 0;
    }
    if (records.length === 0) {
      out.line(prefix === '' ? 'no keys' : `no keys with prefix ${prefix}`);
      return 0;
    }
    const nowMs = systemClock.wallMs();
    await out.table({
      columns: [
        { title: 'key' },
        { title: 'value', flexible: true },
        { title: 'written' },
        { title: 'by' },
        { title: 'expires in' },
      ],
      rows: records.map(({ key, value, writtenMs, writerName, expiresMs }) => [
        key,
        firstLineOf(value),
        formatAgo(writtenMs, nowMs),
        writerName,
        expiresMs === null ? '' : formatDuration(Math.max(0, expiresMs - nowMs)),
      ]),
    });
    return 0;
  },
});

/** A value may be a whole file. */
function firstLineOf(value: string): string {
  const [first = '', ...others] = value.trimEnd().split('\n');
  return cutText(others.length === 0 ? first : `${first} …`, SHOWN_LENGTH);
}
