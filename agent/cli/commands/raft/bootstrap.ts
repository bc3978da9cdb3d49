import { z } from 'zod';
import { defineCommand } from '../../define-command';

export default defineCommand({
  path: 'raft bootstrap',
  summary: "Create the zone's Raft cluster. Run it once.",
  options: {},
  arguments: { nodes: z.array(z.string()).describe('Names or IDs of 3 or 5 voters.') },
  async run({ arguments: { nodes }, agent, out }) {
    await (await agent()).modules.bootstrapRaft(nodes);
    out.line(`Created a cluster with the voters ${nodes.join(', ')}.`);
    return 0;
  },
});
