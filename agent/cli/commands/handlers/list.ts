import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'handlers list',
  summary: 'List event handlers.',
  options: { json: jsonOption },
  arguments: {},
  async run({ options, agent, out }) {
    const handlers = await (await agent()).handlers();
    if (options.json) {
      out.json(handlers);
      return 0;
    }
    await out.table({
      columns: [
        { title: 'handler' },
        { title: 'events' },
        { title: 'description', flexible: true },
      ],
      rows: handlers.map(({ id, on, summary, state, text }) => [
        id,
        on.join(', '),
        state === 'broken' ? text : summary,
      ]),
    });
    return 0;
  },
});
