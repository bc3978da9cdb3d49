import { z } from 'zod';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import { printChange } from '../../plan-text';

export default defineCommand({
  path: 'compliance diff',
  summary: 'Show what a rule or a generator changed, as a diff.',
  options: { json: jsonOption },
  arguments: { change: z.string().describe('Its number, as the history lists it.') },
  async run({ options, arguments: { change }, agent, out }) {
    const made = await (await agent()).madeChange(change);
    if (options.json) out.json(made);
    else printChange({ ...made, refusal: '' }, out);
    return 0;
  },
});
