import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { pathClaims } from '../definitions/claims';
import { defineRuleType } from '../definitions/define-rule-type';
import { path, rightsSchema } from '../definitions/parameter-schemas';
import { fileWithoutAccess } from '../definitions/removed-access';
import { linesOf, textFinding } from '../inspection/text-finding';
import { fileBlock } from '../rule-types/file-block';
import { fileLine } from '../rule-types/file-line';

/** A generator's rule type, enforced, allowlisted and reverted like any other. */
export const generatedFile = defineRuleType({
  name: 'generator',
  summary: 'Generates a file, or part of one, from a template.',
  proof: 'The file has the rendered text.',
  parameters: z.strictObject({
    file: path,
    content: z.string(),
    start: z.string().optional(),
    end: z.string().optional(),
    match: z.string().optional(),
    append: z.boolean(),
    check: z.array(z.string()).optional(),
    ...rightsSchema,
  }),
  manages({ file, content, start, end, match, append: _append, check: _check, ...rights }) {
    if (match !== undefined)
      return fileLine.manages({ file, line: content.trimEnd(), match, present: true, ...rights });
    if (start === undefined || end === undefined)
      return pathClaims(file, { ...rights, type: 'file', content });
    return fileBlock.manages({ file, block: content, start, end, ...rights });
  },
  withoutAccess: (wanted, removed) =>
    fileWithoutAccess(wanted, 'content', removed, wanted.match === undefined),
  async inspect({ content, start, end, match, append, check, ...file }, machine) {
    const checked = { ...file, ...(check === undefined ? {} : { check, isFree: true }) };
    if (match !== undefined) {
      const line = content.trimEnd();
      if (line === '' || line.includes('\n')) {
        throw new AppError('INVALID', 'with match, the template must produce exactly one line');
      }
      return fileLine.inspect({ ...checked, line, match, present: true }, machine);
    }
    if (start === undefined || end === undefined) {
      return textFinding(checked, machine, () => content);
    }
    const lines = linesOf((await machine.files.text(file.file)) ?? '');
    if (!append && !lines.includes(start)) {
      const message = `${file.file} has no line ${JSON.stringify(start)}; set if_partial_missing: append to add it`;
      throw new AppError('CONFLICT', message);
    }
    return fileBlock.inspect({ ...checked, block: content, start, end }, machine);
  },
});
