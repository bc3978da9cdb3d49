import { z } from 'zod';
import { pathClaims, pathObject } from '../definitions/claims';
import { defineRuleType } from '../definitions/define-rule-type';
import { MULTILINE, path, rightsSchema, yesOrNo } from '../definitions/parameter-schemas';
import { fileWithoutAccess } from '../definitions/removed-access';
import { copyFinding } from '../inspection/copy-finding';
import { accessFinding } from '../inspection/effective-access';
import { absentPathFinding, checkParameter, textFinding } from '../inspection/text-finding';

/** Removed accounts and revoked keys are filtered out of `content`, but not out of a copy. */
const GRANTS_ACCESS = /^\/etc\/sudoers(?:-rs)?(?:$|\.d\/)|\/authorized_keys/;

export const fileContent = defineRuleType({
  name: 'file-content',
  summary: "Manages a file's content, creating it if missing.",
  proof:
    'The file has exactly this content, or the present content of source, and the given owner, group and mode, which no ACL entry widens, or is absent with present: false. This does not prove that a program accepts or has loaded the file.',
  parameters: z
    .strictObject({
      file: path.describe('File path.'),
      content: z
        .string()
        .max(1_048_576)
        .optional()
        .describe('File content. Required unless source is set or present is false.')
        .meta(MULTILINE),
      source: path
        .optional()
        .describe(
          'File on the host to copy, instead of content. It may be binary, and up to 4 GiB.',
        ),
      present: yesOrNo.optional().describe('Set to false to remove the file.'),
      check: checkParameter,
      ...rightsSchema,
    })
    .refine(
      ({ content, source, present }) => (content ?? source) !== undefined || present === false,
      {
        path: ['content'],
        error: 'expected content, source, or present: false',
      },
    )
    .refine(({ content, source }) => content === undefined || source === undefined, {
      path: ['source'],
      error: 'expected either content or source',
    })
    .refine(({ file, source }) => source === undefined || !GRANTS_ACCESS.test(pathObject(file)), {
      path: ['source'],
      error:
        'a copy could restore removed access; use content, or a sudoers or authorized-keys rule',
    }),
  manages({ file, content = '', source, present = true, ...rights }) {
    if (!present) return pathClaims(file, { type: 'nothing' });
    return pathClaims(file, {
      ...rights,
      type: 'file',
      content: source ? copyOf(source) : content,
    });
  },
  withoutAccess: (wanted, removed) =>
    wanted.present === false ? wanted : fileWithoutAccess(wanted, 'content', removed, true),
  async inspect({ content = '', source, present = true, ...file }, machine) {
    if (!present) return absentPathFinding(file.file, machine.files);
    if (source !== undefined) return copyFinding(source, file, machine);
    const finding = await textFinding({ ...file, isFree: true }, machine, () => content);
    return finding.differences.length > 0 ? finding : accessFinding(file.file, file, machine);
  },
});

/** The source may have any line, so only another whole content contradicts a copy. */
function copyOf(source: string): (text: string) => string {
  const mark = `\0copy of ${pathObject(source)}\n`;
  return (text) => (text.includes(mark) ? text : mark);
}
