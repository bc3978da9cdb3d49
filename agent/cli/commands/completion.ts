import { z } from 'zod';
import { completionScript, SHELLS } from '../completion-script';
import { defineCommand } from '../define-command';

export default defineCommand({
  path: 'completion',
  summary: 'Print a shell completion script for bash, zsh or fish.',
  options: {},
  arguments: {
    shell: z.enum(SHELLS, `expected one of ${SHELLS.join(', ')}`).describe('Shell name.'),
  },
  async run({ arguments: { shell }, commands, out }) {
    out.line(completionScript(shell, await commands()));
    return 0;
  },
});
