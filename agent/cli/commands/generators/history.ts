import { defineCommand } from '../../define-command';
import { printRuleEvents } from '../../format/rule-events-text';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'generators history',
  summary: 'List generator events, oldest first.',
  options: { json: jsonOption },
  arguments: {},
  async run({ options, agent, out }) {
    const events = await (await agent()).generatorHistory();
    if (options.json) out.json(events);
    else await printRuleEvents(events, out);
    return 0;
  },
});
