import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { pathClaims } from '../definitions/claims';
import { defineRuleType } from '../definitions/define-rule-type';
import { MULTILINE, path, rightsSchema } from '../definitions/parameter-schemas';
import { fileWithoutAccess } from '../definitions/removed-access';
import { accessFinding } from '../inspection/effective-access';
import {
  checkParameter,
  joinLines,
  linesOf,
  requireOneLine,
  textFinding,
} from '../inspection/text-finding';

export const fileBlock = defineRuleType({
  name: 'file-block',
  summary: 'Manages the text between two marker lines.',
  proof:
    'The first pair of markers encloses exactly this text, and the file has the given owner, group and mode, which no ACL entry widens. This does not prove that a program accepts or has loaded the file.',
  parameters: z.strictObject({
    file: path.describe('File path. Created if missing.'),
    block: z.string().max(1_048_576).describe('Text between the markers.').meta(MULTILINE),
    start: z.string().min(1).max(1_024).describe('Start marker line.'),
    end: z.string().min(1).max(1_024).describe('End marker line.'),
    check: checkParameter,
    ...rightsSchema,
  }),
  manages({ file, block, start, end, ...rights }) {
    const content = (text: string): string =>
      withBlock(text, [start, ...linesOf(block), end], file);
    return pathClaims(file, { ...rights, type: 'file', content });
  },
  withoutAccess: (wanted, removed) => fileWithoutAccess(wanted, 'block', removed, true),
  async inspect({ block, start, end, ...file }, machine) {
    const marked = [requireOneLine(start, 'start'), ...linesOf(block), requireOneLine(end, 'end')];
    if (start === end) throw new AppError('INVALID', 'start and end markers must differ');
    const mark = marked.slice(1, -1).find((line) => line === start || line === end);
    if (mark !== undefined) {
      const message = `the text must not contain its marker line ${JSON.stringify(mark)}`;
      throw new AppError('INVALID', message);
    }
    const finding = await textFinding({ ...file, isFree: true }, machine, (text) =>
      withBlock(text, marked, file.file),
    );
    return finding.differences.length > 0 ? finding : accessFinding(file.file, file, machine);
  },
});

/** @param marked the block including its markers */
function withBlock(text: string, marked: readonly string[], file: string): string {
  const lines = linesOf(text);
  const [start, end] = [marked[0] ?? '', marked.at(-1) ?? ''];
  const from = lines.indexOf(start);
  const to = lines.indexOf(end, from + 1);
  if (from === -1 && !lines.includes(end)) return joinLines([...lines, ...marked]);
  if (from === -1 || to === -1) {
    const missing = from === -1 ? start : end;
    const message = `${file} has only one block marker; missing: ${JSON.stringify(missing)}`;
    throw new AppError('CONFLICT', message);
  }
  const found = lines.slice(from, to + 1);
  const isSame = found.length === marked.length && found.every((line, at) => line === marked[at]);
  return isSame ? text : joinLines([...lines.slice(0, from), ...marked, ...lines.slice(to + 1)]);
}
