import { z } from 'zod';
import { pathClaims } from '../definitions/claims';
import { defineRuleType, joinFindings } from '../definitions/define-rule-type';
import { MULTILINE } from '../definitions/parameter-schemas';
import { textFinding } from '../inspection/text-finding';

export const loginBanner = defineRuleType({
  name: 'login-banner',
  summary: 'Sets the pre-login banner. SSH needs Banner /etc/issue.net.',
  proof:
    '/etc/issue and /etc/issue.net have the text. This does not prove that sshd or a display manager shows it.',
  parameters: z.strictObject({
    text: z.string().max(65_536).describe('Full text. Supports {{…}} expressions.').meta(MULTILINE),
  }),
  manages: ({ text }) =>
    pathClaims('/etc/issue.net', {
      type: 'file',
      content: `${text.trimEnd()}\n`,
      permissions: 0o644,
    }),
  async inspect({ text }, machine) {
    const content = `${text.trimEnd()}\n`;
    // getty expands backslash escapes, such as the kernel version.
    const texts = [
      ['/etc/issue', content.replaceAll('\\', '\\\\')],
      ['/etc/issue.net', content],
    ] as const;
    const findings = texts.map(([file, own]) =>
      textFinding({ file, permissions: 0o644 }, machine, () => own),
    );
    return joinFindings(await Promise.all(findings));
  },
});
