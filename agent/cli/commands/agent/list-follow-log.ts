import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'agent list-follow-log',
  summary: 'List the agent components whose log can be followed.',
  options: { json: jsonOption },
  arguments: {},
  async run({ options, agent, out }) {
    const parts = await (await agent()).logParts();
    if (options.json) out.json(parts);
    else for (const part of parts) out.line(part);
    return 0;
  },
});
