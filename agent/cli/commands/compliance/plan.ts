import { z } from 'zod';
import { defineCommand } from '../../define-command';
import { printPlan } from '../../format/plan-text';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'compliance plan',
  summary: 'Preview the changes that rules would make.',
  options: { json: jsonOption },
  arguments: {
    name: z.string().optional().describe('Rule set, such as linux.passwd. Default: all.'),
  },
  async run({ options, arguments: { name }, agent, out }) {
    const plan = await (await agent()).planRules(name);
    if (options.json) out.json(plan);
    else printPlan(plan, out);
    return 0;
  },
});
