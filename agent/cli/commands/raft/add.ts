import { z } from 'zod';
import { defineCommand } from '../../define-command';

export default defineCommand({
  path: 'raft add',
  summary: 'Add a voter once it has caught up.',
  options: {},
  arguments: { node: z.string().describe('Node name or ID.') },
  async run({ arguments: { node }, agent, out }) {
    await (await agent()).modules.addVoter(node);
    out.line(`${node} is now a voter.`);
    return 0;
  },
});
