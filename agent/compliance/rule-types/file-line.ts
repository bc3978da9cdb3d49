import { z } from 'zod';
import { pathClaims } from '../definitions/claims';
import { defineRuleType } from '../definitions/define-rule-type';
import { linePattern } from '../definitions/line-pattern';
import { path, rightsSchema, yesOrNo } from '../definitions/parameter-schemas';
import { fileWithoutAccess } from '../definitions/removed-access';
import { isIniHeader, sectionPositions, withSectionLine } from '../inspection/formats/ini-section';
import {
  checkParameter,
  joinLines,
  linesOf,
  requireOneLine,
  textFinding,
} from '../inspection/text-finding';

export const fileLine = defineRuleType({
  name: 'file-line',
  summary: 'Adds, replaces or removes a line in a file.',
  proof:
    'The file has the line once and no other matching line, or none with present: false. With section, this holds for the lines of that section. Another line or file may still override it, and a program may not have loaded it.',
  parameters: z
    .strictObject({
      file: path.describe('File path. Created if missing.'),
      line: z.string().max(65_536).optional().describe('Line without the trailing newline.'),
      match: z
        .string()
        .max(256)
        .optional()
        .describe('RE2 pattern of lines to replace. Default: the exact line.'),
      section: z
        .string()
        .regex(
          /^[^\s[](?:[^\r\n\0]{0,254}[^\s\0])?$/,
          'expected a section name without brackets, such as mysqld',
        )
        .optional()
        .describe(
          'Section of an INI file, without brackets. Only its lines are edited, and a missing section is appended.',
        ),
      present: yesOrNo.default(true).describe('Set to false to remove it.'),
      check: checkParameter,
      ...rightsSchema,
    })
    .refine(({ line, match, present }) => line !== undefined || (!present && match !== undefined), {
      error: 'expected a line; match alone requires present: false',
    })
    .refine(({ line = '', section }) => section === undefined || !isIniHeader(line), {
      path: ['line'],
      error: 'expected a setting; section adds the header',
    }),
  manages({ file, line, match, section, present, ...rights }) {
    const isSelected = meaning(line, match);
    const content = (text: string): string =>
      edited(text, section, present ? line : undefined, isSelected);
    return pathClaims(file, { ...rights, type: present ? 'file' : undefined, content });
  },
  withoutAccess: (wanted, removed) =>
    wanted.present ? fileWithoutAccess(wanted, 'line', removed, false) : wanted,
  inspect: ({ line, match, section, present, ...file }, machine) => {
    const isSelected = meaning(line, match);
    const wanted = line === undefined || !present ? undefined : requireOneLine(line, 'line');
    let inSection: ReadonlySet<number> | undefined;
    const edit = (text: string): string => {
      inSection ??= section === undefined ? undefined : sectionPositions(text, section);
      return edited(text, section, wanted, isSelected);
    };
    const isForbidden = (each: string, at: number): boolean =>
      inSection?.has(at) !== false && isSelected(each);
    return textFinding({ ...file, isFree: true }, machine, edit, present ? undefined : isForbidden);
  },
});

function edited(
  text: string,
  section: string | undefined,
  wanted: string | undefined,
  isSelected: (line: string) => boolean,
): string {
  return section === undefined
    ? withLine(text, wanted, isSelected)
    : withSectionLine(text, section, wanted, isSelected);
}

function meaning(line: string | undefined, match: string | undefined): (line: string) => boolean {
  const matches = match === undefined ? undefined : linePattern(match, 'match');
  const isSelected = (each: string) => matches?.(each) === true || each === line;
  // A CRLF line ending must not hide a line.
  return (each) => isSelected(each) || (each.endsWith('\r') && isSelected(each.slice(0, -1)));
}

/**
 * Replaces the last matching line, which has precedence, and removes the others, or appends the
 * line. Compliant text is unchanged.
 */
function withLine(
  text: string,
  wanted: string | undefined,
  isSelected: (line: string) => boolean,
): string {
  const lines = linesOf(text);
  const last = lines.findLastIndex(isSelected);
  if (last === -1) return wanted === undefined ? text : joinLines([...lines, wanted]);
  const kept = lines.flatMap((each, at) => {
    if (at === last && wanted !== undefined) return [wanted];
    return isSelected(each) ? [] : [each];
  });
  return kept.length === lines.length && kept[last] === lines[last] ? text : joinLines(kept);
}
