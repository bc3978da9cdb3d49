import { z } from 'zod';
import { defineCommand } from '../../define-command';
import { isOpen, printRules } from '../../format/rule-text';
import { jsonOption } from '../../json-option';
import { timeoutOption } from '../../timeout-option';

export default defineCommand({
  path: 'compliance launch',
  summary: 'Run a rule set now. Exits 1 if not compliant.',
  options: {
    json: jsonOption,
    timeout: timeoutOption(900_000),
    retry: z
      .string()
      .min(1)
      .meta({ placeholder: 'rule' })
      .optional()
      .describe('Repeat the failed or interrupted once_per_zone command of this rule.'),
  },
  arguments: { name: z.string().describe('A rule set, such as linux.passwd.') },
  async run({ options, arguments: { name }, agent, out }) {
    const report = await (await agent()).runRules(name, options.timeout, options.retry);
    if (options.json) out.json(report);
    else printRules([report], out, true);
    return isOpen(report) ? 1 : 0;
  },
});
