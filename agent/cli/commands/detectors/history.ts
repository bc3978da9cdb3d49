import { defineCommand } from '../../define-command';
import { membershipText } from '../../format/detector-text';
import { timestampText } from '../../format/timestamp-text';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'detectors history',
  summary: 'List group membership changes, oldest first.',
  options: { json: jsonOption },
  arguments: {},
  async run({ options, agent, out }) {
    const changes = await (await agent()).groupHistory();
    if (options.json) {
      out.json(changes);
      return 0;
    }
    if (changes.length === 0) {
      out.line('no events yet');
      return 0;
    }
    await out.table({
      columns: [{ title: 'time (UTC)' }, { title: 'group' }, { title: 'reason' }],
      rows: changes.map((change) => [
        timestampText(change.atMs),
        change.change === 'added'
          ? out.paint('green', `+ ${change.group}`)
          : out.paint('red', `- ${change.group}`),
        `${change.change === 'added' ? '' : 'no longer '}${membershipText(change)}`,
      ]),
    });
    return 0;
  },
});
