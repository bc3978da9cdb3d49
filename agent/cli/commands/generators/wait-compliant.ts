import { z } from 'zod';
import { defineCommand } from '../../define-command';
import { timeoutOption } from '../../timeout-option';
import { waitUntilCompliant } from '../../wait-until-compliant';

export default defineCommand({
  path: 'generators wait-compliant',
  summary: 'Wait until a generated file is up to date. Exits 1 on timeout.',
  options: { timeout: timeoutOption(30_000) },
  arguments: { name: z.string().describe('A generator, such as site.haproxy.') },
  async run({ options, arguments: { name }, agent, out }) {
    const client = await agent();
    const ask = () => client.generators();
    return waitUntilCompliant({ noun: 'generator', name, timeoutMs: options.timeout, out, ask });
  },
});
