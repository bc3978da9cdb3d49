import { z } from 'zod';
import { defineCommand } from '../../define-command';

export default defineCommand({
  path: 'compliance undo',
  summary: 'Roll back a change, unless its target was modified since.',
  options: {},
  arguments: { change: z.string().describe('Change number from "opsbro compliance history".') },
  async run({ arguments: { change }, agent, out }) {
    const { change: undone } = await (await agent()).undoChange(change);
    out.line(`rolled back by change ${undone}`);
    out.line('an enforced rule will reapply it; use "opsbro compliance pause" to prevent that');
    return 0;
  },
});
