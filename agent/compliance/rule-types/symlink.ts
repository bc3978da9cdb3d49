import { z } from 'zod';
import { COMPLIANT, defineRuleType } from '../define-rule-type';
import { path } from '../parameter-schemas';

export const symlink = defineRuleType({
  name: 'symlink',
  summary: 'Manages a symlink. The target does not have to exist.',
  parameters: z.strictObject({
    link: path.describe('Symlink path.'),
    target: z.string().min(1).max(4_095).describe('Target path, absolute or relative.'),
  }),
  async inspect({ link, target }, { files }) {
    const facts = await files.facts(link);
    const was = facts?.kind === 'link' ? ((await files.link(link)) ?? null) : null;
    if (was === target) return COMPLIANT;
    const found = was === null ? `a ${facts?.kind}` : `a link to ${was}`;
    const differences = [
      {
        what: link,
        expected: `a link to ${target}`,
        found: facts === undefined ? 'nothing' : found,
      },
    ];
    if (facts !== undefined && was === null) {
      return { differences, changes: [], remark: `a ${facts.kind} exists at this path` };
    }
    return { differences, changes: [{ is: 'link', path: link, target, was }] };
  },
});
