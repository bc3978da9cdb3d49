import { z } from 'zod';
import { pathClaims } from '../definitions/claims';
import { defineRuleType } from '../definitions/define-rule-type';
import { MULTILINE, path, rightsSchema, yesOrNo } from '../definitions/parameter-schemas';
import { fileWithoutAccess } from '../definitions/removed-access';
import { accessFinding } from '../inspection/effective-access';
import { absentPathFinding, checkParameter, textFinding } from '../inspection/text-finding';

export const fileContent = defineRuleType({
  name: 'file-content',
  summary: "Manages a file's content, creating it if missing.",
  proof:
    'The file has exactly this content and the given owner, group and mode, which no ACL entry widens, or is absent with present: false. This does not prove that a program accepts or has loaded the file.',
  parameters: z
    .strictObject({
      file: path.describe('File path.'),
      content: z
        .string()
        .max(1_048_576)
        .optional()
        .describe('File content. Required unless present is false.')
        .meta(MULTILINE),
      present: yesOrNo.optional().describe('Set to false to remove the file.'),
      check: checkParameter,
      ...rightsSchema,
    })
    .refine(({ content, present }) => content !== undefined || present === false, {
      path: ['content'],
      error: 'expected content, or present: false',
    }),
  manages: ({ file, content = '', present = true, ...rights }) =>
    pathClaims(file, present ? { ...rights, type: 'file', content } : { type: 'nothing' }),
  withoutAccess: (wanted, removed) =>
    wanted.present === false ? wanted : fileWithoutAccess(wanted, 'content', removed, true),
  async inspect({ content = '', present = true, ...file }, machine) {
    if (!present) return absentPathFinding(file.file, machine.files);
    const finding = await textFinding({ ...file, isFree: true }, machine, () => content);
    return finding.differences.length > 0 ? finding : accessFinding(file.file, file, machine);
  },
});
