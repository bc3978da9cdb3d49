import { z } from 'zod';
import { defineCommand } from '../../define-command';

export default defineCommand({
  path: 'raft remove',
  summary: 'Remove a voter.',
  options: {},
  arguments: { node: z.string().describe('Node name or ID.') },
  async run({ arguments: { node }, agent, out }) {
    await (await agent()).modules.removeVoter(node);
    out.line(`${node} is no longer a voter.`);
    return 0;
  },
});
