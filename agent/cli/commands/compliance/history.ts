import { defineCommand } from '../../define-command';
import { printRuleEvents } from '../../format/rule-events-text';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'compliance history',
  summary: 'List rule events and changes, oldest first.',
  options: { json: jsonOption },
  arguments: {},
  async run({ options, agent, out }) {
    const events = await (await agent()).complianceHistory();
    if (options.json) {
      out.json(events);
      return 0;
    }
    await printRuleEvents(events, out);
    return 0;
  },
});
