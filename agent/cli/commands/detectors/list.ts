import { formatDuration } from '@/common/base/duration';
import { defineCommand } from '../../define-command';
import { detectorStateText } from '../../format/detector-text';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'detectors list',
  summary: 'List detectors with status and groups.',
  options: { json: jsonOption },
  arguments: {},
  async run({ options, agent, out }) {
    const descriptors = [...(await (await agent()).detectors())];
    descriptors.sort((left, right) => left.id.localeCompare(right.id));
    if (options.json) {
      out.json(descriptors);
      return 0;
    }
    await out.table({
      columns: [
        { title: 'state' },
        { title: 'detector' },
        { title: 'interval', align: 'right' },
        { title: 'groups' },
        { title: 'description', flexible: true },
      ],
      rows: descriptors.map(({ state, id, intervalMs, gives, reason, summary }) => [
        detectorStateText(state, out),
        id,
        formatDuration(intervalMs),
        gives.join(', '),
        reason === '' ? summary : reason,
      ]),
    });
    return 0;
  },
});
