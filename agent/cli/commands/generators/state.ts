import { z } from 'zod';
import { defineCommand } from '../../define-command';
import { printPlan } from '../../format/plan-text';
import { printRules } from '../../format/rule-text';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'generators state',
  summary: 'Show the status of generated files.',
  options: {
    json: jsonOption,
    showDiff: z.boolean().default(false).describe('Also show pending changes.'),
  },
  arguments: {},
  async run({ options, agent, out }) {
    const client = await agent();
    const reports = await client.generators();
    const plan = options.showDiff ? await client.planGenerators() : undefined;
    if (options.json) {
      out.json(plan ?? reports);
      return 0;
    }
    printRules(reports, out, false);
    if (reports.length === 0) out.line('this host has no generators');
    if (plan !== undefined) printPlan(plan, out);
    return 0;
  },
});
