import { z } from 'zod';
import { describeOption } from '@/common/node/cli/option-form';
import { completionScript, SHELLS } from '../completion-script';
import { defineCommand } from '../define-command';
import { COMMON_OPTIONS } from '../parse-command';

export default defineCommand({
  path: 'completion',
  summary: 'Print a shell completion script for bash, zsh or fish.',
  options: {},
  arguments: {
    shell: z.enum(SHELLS, `expected one of ${SHELLS.join(', ')}`).describe('Shell name.'),
  },
  async run({ arguments: { shell }, commands, out }) {
    const completed = (await commands()).map(({ path, summary, options }) => ({
      path,
      summary,
      options: Object.entries({ ...options, ...COMMON_OPTIONS }).map(([name, schema]) => ({
        flag: `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`,
        help: describeOption(schema).help,
      })),
    }));
    out.line(completionScript(shell, completed));
    return 0;
  },
});
