import { z } from 'zod';
import { defineCommand } from '../../define-command';
import { printChange } from '../../format/plan-text';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'compliance diff',
  summary: 'Show what a rule or a generator changed, as a diff.',
  options: { json: jsonOption },
  arguments: { change: z.string().describe('Change ID from "opsbro compliance history".') },
  async run({ options, arguments: { change }, agent, out }) {
    const made = await (await agent()).appliedChange(change);
    if (options.json) out.json(made);
    else printChange({ ...made, refusal: '' }, out);
    return 0;
  },
});
