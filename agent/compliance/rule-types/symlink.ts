import { z } from 'zod';
import { pathClaims, pathObject, valueClaims } from '../definitions/claims';
import {
  COMPLIANT,
  defineRuleType,
  type Finding,
  manualFinding,
} from '../definitions/define-rule-type';
import { path, yesOrNo } from '../definitions/parameter-schemas';
import type { FileReader } from '../files/file-reader';
import { absentPathFinding } from '../inspection/text-finding';

export const symlink = defineRuleType({
  name: 'symlink',
  summary: 'Manages a symlink. The target does not have to exist.',
  proof:
    'The path is a symlink with exactly this target, or is absent with present: false. The target is not examined.',
  parameters: z
    .strictObject({
      link: path.describe('Symlink path.'),
      target: z
        .string()
        .min(1)
        .max(4_095)
        .optional()
        .describe('Target path, absolute or relative. Required unless present is false.'),
      present: yesOrNo.optional().describe('Set to false to remove the link. Its target stays.'),
    })
    .refine(({ target, present }) => target !== undefined || present === false, {
      path: ['target'],
      error: 'expected a target, or present: false',
    }),
  reserves: ({ link, present }) => (present === false ? undefined : link),
  manages: ({ link, target, present = true }) =>
    present
      ? [...pathClaims(link, { type: 'link' }), ...valueClaims(pathObject(link), { target })]
      : [
          {
            object: pathObject(link),
            property: 'existence',
            edit: (type) => (type === 'link' ? 'nothing' : type),
          },
        ],
  async inspect({ link, target = '', present = true }, { files, requireLabel }) {
    if (!present) return absentLinkFinding(link, files);
    requireLabel?.(link);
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

async function absentLinkFinding(link: string, files: FileReader): Promise<Finding> {
  if ((await files.facts(link))?.kind !== 'file') return absentPathFinding(link, files);
  const difference = { what: link, expected: 'nothing', found: 'a file' };
  return manualFinding([difference], 'a file exists at this path; remove it with file-content');
}
