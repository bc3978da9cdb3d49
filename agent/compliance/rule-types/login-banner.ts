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
    bannerFiles(text).flatMap(([file, content]) =>
      pathClaims(file, { type: 'file', content, permissions: 0o644 }),
    ),
  async inspect({ text }, machine) {
    const findings = bannerFiles(text).map(([file, own]) =>
      textFinding({ file, permissions: 0o644 }, machine, () => own),
    );
    return joinFindings(await Promise.all(findings));
  },
});

function bannerFiles(text: string): (readonly [file: string, content: string])[] {
  const content = `${text.trimEnd()}\n`;
  // getty expands backslash escapes, such as the kernel version.
  return [
    ['/etc/issue', content.replaceAll('\\', '\\\\')],
    ['/etc/issue.net', content],
  ];
}
