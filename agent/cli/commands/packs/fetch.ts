import { z } from 'zod';
import { defineCommand } from '../../define-command';

export default defineCommand({
  path: 'packs fetch',
  summary: "Copy another node's local packs to this node.",
  options: {},
  arguments: { node: z.string().describe('Node name or ID.') },
  async run({ arguments: { node }, agent, out }) {
    const packs = await (await agent()).modules.fetchPacks(node);
    out.line(packs.length === 0 ? `${node} has no local packs.` : `Copied ${packs.join(', ')}.`);
    return 0;
  },
});
