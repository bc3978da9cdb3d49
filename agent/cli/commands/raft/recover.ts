import { z } from 'zod';
import { defineCommand } from '../../define-command';
import { UsageError } from '../../usage-error';

export default defineCommand({
  path: 'raft recover',
  summary: 'Make this node the only voter after losing the majority. This cannot be undone.',
  options: {
    force: z.boolean().default(false).describe('Confirm that the missing voters will not return.'),
  },
  arguments: {},
  async run({ options, agent, out }) {
    if (!options.force) {
      throw new UsageError(
        'If the missing voters are only cut off, or return later, two clusters will grant locks. Make sure that they stay stopped, then add --force.',
      );
    }
    await (await agent()).modules.recoverRaft();
    out.line('This node is now the only voter. New locks are granted after 60 seconds.');
    out.line('Restore redundancy with "opsbro raft add NODE".');
    return 0;
  },
});
