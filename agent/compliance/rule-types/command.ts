import { z } from 'zod';
import { splitArguments } from '@/common/monitoring/plugin-arguments';
import { presenceClaims } from '../definitions/claims';
import { COMPLIANT, defineRuleType } from '../definitions/define-rule-type';
import { path, yesOrNo } from '../definitions/parameter-schemas';
import { unknownEffect } from '../planning/post-command';

const COMMAND_MS = 600_000;

const words = z
  .union([z.array(z.string().min(1)).min(1).max(256), z.string().min(1).max(4_096)])
  .transform((value, context) => {
    const split = typeof value === 'string' ? splitArguments(value) : value;
    if (typeof split !== 'string') return split;
    context.addIssue({ code: 'custom', message: split });
    return z.NEVER;
  });

export const command = defineRuleType({
  name: 'command',
  summary: 'Runs an allowlisted command, guarded by a file. Audits never run it.',
  proof:
    'The path in creates exists, or is absent with present: false; a symlink is not followed. This does not prove that the command ran or that its effect remains.',
  parameters: z.strictObject({
    run: words.describe('Command as a list or a string. No shell is used.'),
    creates: path.describe('File that the command creates.'),
    present: yesOrNo.default(true).describe('Set to false if the command removes the file.'),
  }),
  reserves: ({ creates, present }) => (present ? creates : undefined),
  manages: ({ creates, present }) => presenceClaims(creates, present),
  async inspect({ run, creates, present }, { files }) {
    const isThere = (await files.facts(creates)) !== undefined;
    if (isThere === present) return COMPLIANT;
    const is = (yes: boolean) => (yes ? 'a file' : 'nothing');
    return {
      differences: [{ what: creates, expected: is(present), found: is(isThere) }],
      changes: [
        {
          is: 'command',
          object: creates,
          words: run,
          timeoutMs: COMMAND_MS,
          isFree: true,
          ...unknownEffect(run),
        },
      ],
    };
  },
});
