import { defineCommand } from '../../../define-command';
import { jsonOption } from '../../../json-option';

export default defineCommand({
  path: 'agent modules state',
  summary: 'Show the optional modules, such as DNS, with their counters.',
  options: { json: jsonOption },
  arguments: {},
  async run({ options, agent, out }) {
    const modules = await (await agent()).modules.status();
    if (options.json) out.json(modules);
    else {
      await out.table({
        columns: [
          { title: 'module' },
          { title: 'state' },
          { title: 'detail', flexible: true },
          { title: 'counters', flexible: true },
        ],
        rows: modules.map(({ name, state, detail, counters }) => [
          name,
          state,
          detail,
          Object.entries(counters)
            .map(([counter, value]) => `${counter}=${value}`)
            .join(' '),
        ]),
      });
    }
    return modules.some(({ state }) => state === 'error') ? 1 : 0;
  },
});
