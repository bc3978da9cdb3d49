import { formatDuration } from '@/common/base/duration';
import { systemClock } from '@/common/node/system-clock';
import { defineCommand } from '../../define-command';
import { HEALTH_ORDER, healthText } from '../../format/role-text';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'roles state',
  summary: 'Show role health, problems first.',
  options: { json: jsonOption },
  arguments: {},
  async run({ options, agent, out }) {
    const order = (health: string) => HEALTH_ORDER.indexOf(health);
    const descriptors = [...(await (await agent()).roles())].sort(
      (left, right) => order(left.health) - order(right.health) || left.id.localeCompare(right.id),
    );
    if (options.json) {
      out.json(descriptors);
      return 0;
    }
    if (descriptors.length === 0) {
      out.line('this host has no roles');
      return 0;
    }
    const nowMs = systemClock.wallMs();
    await out.table({
      columns: [
        { title: 'health' },
        { title: 'role' },
        { title: 'for', align: 'right' },
        { title: 'reason', flexible: true },
      ],
      rows: descriptors.map(({ health, id, sinceMs, reason, summary }) => [
        healthText(health, out),
        id,
        formatDuration(nowMs - sinceMs),
        reason === '' ? summary : reason,
      ]),
    });
    return 0;
  },
});
