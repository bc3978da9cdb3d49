import { z } from 'zod';
import { duration } from '@/agent/config/setting-schemas';
import { formatDuration } from '@/common/base/duration';
import type { Outcome } from '@/common/expression/explain';
import { defineCommand } from '../../define-command';
import { waitUntil } from '../../wait-until';

export default defineCommand({
  path: 'evaluator wait-eval-true',
  summary: 'Wait until an expression is true. Exits 1 on timeout.',
  options: {
    timeout: duration({ minMs: 0, maxMs: 86_400_000 })
      .default(30_000)
      .describe('Timeout. Default: 30s.'),
  },
  arguments: {
    expression: z.string().describe('Expression, such as "file_exists(\'/run/ready\')".'),
  },
  async run({ options, arguments: { expression }, agent, out }) {
    const client = await agent();
    const outcome = await waitUntil({
      out,
      timeoutMs: options.timeout,
      ask: async () => (await client.evaluate(expression)).outcome,
      isDone: (found) => found.is === 'value' && found.isTrue,
      describe: () => 'waiting until the expression is true',
    });
    if (outcome.is === 'value' && outcome.isTrue) {
      out.line(outcome.shown);
      return 0;
    }
    out.error(`not true after ${formatDuration(options.timeout)}: ${outcomeText(outcome)}`);
    return 1;
  },
});

function outcomeText(outcome: Outcome): string {
  if (outcome.is === 'value') return `it is ${outcome.shown}`;
  if (outcome.is === 'missing') return `it is missing, ${outcome.reason}`;
  return outcome.is === 'failed' ? outcome.sentence : 'it was not evaluated';
}
