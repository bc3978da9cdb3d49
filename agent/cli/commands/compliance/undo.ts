import { z } from 'zod';
import { defineCommand } from '../../define-command';

export default defineCommand({
  path: 'compliance undo',
  summary: 'Roll back a change, unless its target was modified since.',
  options: {},
  arguments: { change: z.string().describe('Change ID from "opsbro compliance history".') },
  async run({ arguments: { change }, agent, out }) {
    const { change: undone } = await (await agent()).undoChange(change);
    out.line(`rolled back by change ${undone}`);
    out.line('a rule that is still enforced reapplies it; set "mode: audit" to prevent that');
    return 0;
  },
});
