import { z } from 'zod';
import { AppError } from '@/common/errors';
import { defineRuleType } from '../compliance/define-rule-type';
import { path, rightsForm } from '../compliance/parameter-forms';
import { fileBlock } from '../compliance/rule-types/file-block';
import { fileLine } from '../compliance/rule-types/file-line';
import { linesOf, textFinding } from '../compliance/text-finding';

/** What a generator wants: kept, allowed and undone as any other rule. */
export const generatedFile = defineRuleType({
  name: 'generator',
  summary: 'A file, or a part of it, is as its template writes it now.',
  parameters: z.strictObject({
    file: path,
    content: z.string(),
    start: z.string().optional(),
    end: z.string().optional(),
    match: z.string().optional(),
    append: z.boolean(),
    check: z.array(z.string()).optional(),
    ...rightsForm,
  }),
  async inspect({ content, start, end, match, append, check, ...file }, machine) {
    const checked = { ...file, ...(check === undefined ? {} : { check, isFree: true }) };
    if (match !== undefined) {
      const line = content.trimEnd();
      if (line === '' || line.includes('\n')) {
        throw new AppError('INVALID', 'with match the template has to write exactly one line');
      }
      return fileLine.inspect({ ...checked, line, match, present: true }, machine);
    }
    if (start === undefined || end === undefined) {
      return textFinding(checked, machine, () => content);
    }
    const lines = linesOf((await machine.files.text(file.file)) ?? '');
    if (!append && !lines.includes(start)) {
      const message = `${file.file} has no line ${JSON.stringify(start)}; with if_partial_missing: append it would get one`;
      throw new AppError('CONFLICT', message);
    }
    return fileBlock.inspect({ ...checked, block: content, start, end }, machine);
  },
});
