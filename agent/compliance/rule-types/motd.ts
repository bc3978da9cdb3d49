import { z } from 'zod';
import { pathClaims } from '../definitions/claims';
import { defineRuleType } from '../definitions/define-rule-type';
import { MULTILINE } from '../definitions/parameter-schemas';
import { textFinding } from '../inspection/text-finding';

export const motd = defineRuleType({
  name: 'motd',
  summary: 'Sets the message of the day.',
  proof: '/etc/motd has the text. PAM or sshd may omit it or add other messages.',
  parameters: z.strictObject({
    text: z.string().max(65_536).describe('Full text. Supports {{…}} expressions.').meta(MULTILINE),
  }),
  manages: ({ text }) =>
    pathClaims('/etc/motd', { type: 'file', content: `${text.trimEnd()}\n`, permissions: 0o644 }),
  inspect: ({ text }, machine) =>
    textFinding({ file: '/etc/motd', permissions: 0o644 }, machine, () => `${text.trimEnd()}\n`),
});
