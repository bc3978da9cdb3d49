import { AppError } from '@/common/base/errors';
import { joinLines, linesOf } from '../text-finding';

/** With a comment after it, or with a setting as git allows. */
const HEADER = /^\s*\[(.+?)\]\s*(?:[#;].*|[\w-]+\s*=.*)?$/;
const NO_SETTING = /^\s*(?:[#;]|$)/;

interface IniLine {
  readonly text: string;
  /** `undefined` before the first header. */
  readonly section: string | undefined;
  readonly is: 'header' | 'setting' | 'continuation' | 'comment';
}

export function isIniHeader(line: string): boolean {
  return HEADER.test(line);
}

/** The positions of a section's lines. A section that occurs twice has the lines of both. */
export function sectionPositions(text: string, section: string): Set<number> {
  return new Set(
    parse(text).flatMap((line, at) => (line.section === section && line.is !== 'header' ? at : [])),
  );
}

/**
 * Replaces the last selected line of a section and removes the others, or adds the line after the
 * section's last setting. Compliant text is unchanged.
 * @throws {AppError} INVALID if that would leave the rest of a multi-line value behind
 */
export function withSectionLine(
  text: string,
  section: string,
  wanted: string | undefined,
  isSelected: (line: string) => boolean,
): string {
  const lines = parse(text);
  requireOwnLines(lines, section, isSelected);
  const texts = lines.map((line) => line.text);
  const end = texts[0]?.endsWith('\r') ? '\r' : '';
  const selected = [...sectionPositions(text, section)].filter((at) => isSelected(texts[at] ?? ''));
  const last = selected.at(-1);
  if (last === undefined)
    return wanted === undefined ? text : joinLines(withAdded(lines, section, wanted, end));
  const isKept = wanted !== undefined && [wanted, `${wanted}\r`].includes(texts[last] ?? '');
  const edited = isKept ? selected.slice(0, -1) : selected;
  if (edited.length === 0) return text;
  for (const at of edited) requireWholeValue(lines, at, edited);
  return joinLines(
    texts.flatMap((each, at) => {
      if (!edited.includes(at)) return each;
      return at === last && wanted !== undefined ? wanted + end : [];
    }),
  );
}

function withAdded(
  lines: readonly IniLine[],
  section: string,
  wanted: string,
  end: string,
): string[] {
  const texts = lines.map(({ text }) => text);
  const last = lines.findLastIndex((line) => line.section === section && line.is !== 'comment');
  if (last === -1) {
    const gap = texts.at(-1)?.trim() ? [end] : [];
    return [...texts, ...gap, `[${section}]${end}`, wanted + end];
  }
  // A final backslash would join the new line to the previous value.
  const gap = /\\\r?$/.test(texts[last] ?? '') ? [end] : [];
  return texts.toSpliced(last + 1, 0, ...gap, wanted + end);
}

/** git allows a setting in the line of its header, which cannot be replaced alone. */
function requireOwnLines(
  lines: readonly IniLine[],
  section: string,
  isSelected: (line: string) => boolean,
): void {
  const at = lines.findIndex((line) => {
    const setting = line.is === 'header' && /^[^#;]*?\]\s*([\w-]+\s*=.*)/.exec(line.text)?.[1];
    return line.section === section && setting && isSelected(setting);
  });
  if (at !== -1)
    throw new AppError(
      'INVALID',
      `line ${at + 1} has the setting beside its section header; move it to its own line`,
    );
}

/** Programs disagree on what continues a value, so the further lines are not removed by a guess. */
function requireWholeValue(lines: readonly IniLine[], at: number, edited: readonly number[]): void {
  if (lines[at]?.is !== 'setting') return;
  for (let next = at + 1; /^(?:continuation|comment)$/.test(lines[next]?.is ?? ''); next++) {
    if (lines[next]?.is === 'comment' || edited.includes(next)) continue;
    const message = `the value in line ${at + 1} seems to continue in line ${next + 1}; extend match to that line, or use file-block`;
    throw new AppError('INVALID', message);
  }
}

function parse(text: string): IniLine[] {
  let section: string | undefined;
  let setting: string | undefined;
  let previous = '';
  return linesOf(text).map((whole): IniLine => {
    const line = whole.replace(/\r$/, '');
    if (NO_SETTING.test(line)) {
      if (line.trim() === '') previous = '';
      return { text: whole, section, is: 'comment' };
    }
    const isContinued = setting !== undefined && continues(line, setting, previous);
    previous = line;
    if (isContinued) return { text: whole, section, is: 'continuation' };
    const name = HEADER.exec(line)?.[1]?.trim();
    [section, setting] = name === undefined ? [section, line] : [name, undefined];
    return { text: whole, section, is: name === undefined ? 'setting' : 'header' };
  });
}

/** git and systemd continue a value after a backslash, and Python with a deeper indentation. */
function continues(line: string, setting: string, previous: string): boolean {
  // In Python, a value such as C:\ can end its section.
  if (previous.endsWith('\\')) return /^\s/.test(line) || !isIniHeader(line);
  if (line.search(/\S/) <= setting.search(/\S/)) return false;
  // Other programs ignore indentation, and their files often mix styles.
  return /[=:]\s*$/.test(setting) || !(/^\s*[\w.-][\w .-]*=(?!=)/.test(line) || isIniHeader(line));
}
