import { z } from 'zod';
import { defineCommand } from '../../define-command';
import { timeoutOption } from '../../timeout-option';
import { waitUntilCompliant } from '../../wait-until-compliant';

export default defineCommand({
  path: 'compliance wait-compliant',
  summary: 'Wait until a rule set is compliant. Exits 1 on timeout.',
  options: { timeout: timeoutOption(30_000) },
  arguments: { name: z.string().describe('A rule set, such as linux.passwd.') },
  async run({ options, arguments: { name }, agent, out }) {
    const client = await agent();
    const ask = () => client.compliance();
    return waitUntilCompliant({
      noun: 'rule set',
      name,
      timeoutMs: options.timeout,
      out,
      ask,
    });
  },
});
