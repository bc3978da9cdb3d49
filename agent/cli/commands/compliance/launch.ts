import { z } from 'zod';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import { isOpen, printRules } from '../../rule-text';
import { timeoutOption } from '../../timeout-option';

export default defineCommand({
  path: 'compliance launch',
  summary: 'Run a file of rules now; exit code 1 when something is not as it shall be.',
  options: { json: jsonOption, timeout: timeoutOption(900_000) },
  arguments: { name: z.string().describe('A file of rules, such as linux.passwd.') },
  async run({ options, arguments: { name }, agent, out }) {
    const report = await (await agent()).runRules(name, options.timeout);
    if (options.json) out.json(report);
    else printRules([report], out, true);
    return isOpen(report) ? 1 : 0;
  },
});
