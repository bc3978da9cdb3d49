import { hasEscapedBytes } from '@/agent/platform/lossless-text';
import { AppError } from '@/common/base/errors';
import type { Difference } from '@/common/compliance/compliance';
import { CONTENT_HIDDEN } from '@/common/compliance/difference-sentence';
import { command } from '@/common/compliance/read-compliance';
import { COMPLIANT, type Finding, manualFinding } from '../definitions/define-rule-type';
import type { DesiredPermissions } from '../definitions/parameter-schemas';
import { type FileReader, hashNow } from '../files/file-reader';
import type { FileChange } from '../planning/change';
import { isPrivate } from '../planning/is-private';
import type { MachineView } from './machine-view';
import { rightsDifferences, rightsOf } from './rights';

const LINE_LENGTH = 200;
const FORBIDDEN_LINES_MAX = 100;

/** A validator that the rule's author chooses. Pass it with `isFree`. */
export const checkParameter = command(false)
  .refine((words) => words.some((word) => word.includes('{file}')), {
    error: 'expected {file} in the command, which would otherwise validate the old content',
  })
  .optional()
  .describe('Command that validates the new content, {file}, before it replaces the file.');

export interface DesiredFile extends DesiredPermissions {
  readonly file: string;
  /** The command that validates the new content; see `FileChange`. */
  readonly check?: readonly string[] | undefined;
  readonly isFree?: boolean;
}

/**
 * How a file differs from its desired content and permissions.
 * @param edit derives the desired text from the current one, which is empty for a missing file
 * @param isForbidden selects lines that are each reported as a difference
 */
export async function textFinding(
  { file: path, check, isFree = false, ...wanted }: DesiredFile,
  machine: MachineView,
  edit: (text: string) => string,
  isForbidden?: (line: string, at: number) => boolean,
): Promise<Finding> {
  const accounts = await machine.accounts();
  const rights = rightsOf(wanted, accounts);
  const facts = await machine.files.facts(path);
  const text = await machine.files.text(path);
  const content = edit(text ?? '');
  // A line that is added to a binary or UTF-16 file would corrupt it. Only bytes replace it.
  const isBinary = text?.includes('\0') === true && hasEscapedBytes(text);
  if (isBinary && (content !== edit('') || !hasEscapedBytes(content)))
    throw new AppError('INVALID', `${path} is not valid UTF-8 and contains binary data`);
  requireLabelIfCreated(machine, path, () => content === '' || edit('') !== '');
  const checked = check === undefined ? {} : { check, isFree };
  const write: FileChange = { is: 'file', path, content, was: text ?? null, rights, ...checked };
  if (facts === undefined || text === undefined) {
    return {
      differences: [{ what: path, expected: 'a file', found: 'nothing' }],
      changes: [write],
    };
  }
  const ofText = content === text ? [] : await textDifferences(write, machine, isForbidden);
  const ofRights = rightsDifferences(path, rights, facts, accounts);
  const differences = [...ofText, ...ofRights];
  if (differences.length === 0) return COMPLIANT;
  // Set permissions together with the content, which the old permissions might expose.
  return { differences, changes: [ofText.length > 0 ? write : { is: 'rights', path, rights }] };
}

/** A rule that only removes lines would not create the file, so its label is not compared. */
function requireLabelIfCreated(machine: MachineView, path: string, creates: () => boolean): void {
  if (machine.requireLabel !== undefined && creates()) machine.requireLabel(path);
}

/** The finding for a file that must not exist. */
export async function absentFinding(path: string, machine: MachineView): Promise<Finding> {
  const content = await machine.files.text(path);
  if (content === undefined) return COMPLIANT;
  return {
    differences: [{ what: path, expected: 'nothing', found: 'a file' }],
    changes: [{ is: 'remove', path, was: { is: 'file', content } }],
  };
}

/** Like `absentFinding`, for a symlink or a file of any content, which no diff shows. */
export async function absentPathFinding(path: string, files: FileReader): Promise<Finding> {
  const kind = (await files.facts(path))?.kind;
  if (kind === undefined) return COMPLIANT;
  const found = kind === 'other' ? 'a special file' : `a ${kind}`;
  const differences = [{ what: path, expected: 'nothing', found }];
  const target = await files.link(path);
  if (target !== undefined)
    return { differences, changes: [{ is: 'remove', path, was: { is: 'link', target } }] };
  const hash = kind === 'file' && (await hashNow(files, path, 'sha256'));
  if (!hash) return manualFinding(differences, `${found} exists at this path`);
  return { differences, changes: [{ is: 'remove', path, was: { is: 'fetched', hash } }] };
}

/** The first differing line. The change holds the full content. */
function lineDifference(path: string, found: string, expected: string): Difference {
  const [has, wants] = [found.split('\n'), expected.split('\n')];
  const at = wants.findIndex((line, index) => line !== has[index]);
  const line = at === -1 ? wants.length : at;
  const shown = (text: string | undefined) =>
    text === undefined ? 'the end of the file' : quotedLine(text);
  // The final newline is followed by the end of the file, not by an empty line.
  const isEnd = has[line] === '' && line === has.length - 1 && line < wants.length - 1;
  const isSurplus = line >= linesOf(expected).length || has[line + 1] === wants[line];
  return {
    what: `line ${line + 1} of ${path}`,
    expected: isSurplus && wants.length < has.length ? 'no such line' : shown(wants[line]),
    found: shown(isEnd ? undefined : has[line]),
  };
}

function quotedLine(line: string): string {
  const quoted = JSON.stringify(line.slice(0, LINE_LENGTH));
  return quoted.replace(/\\(?:\\|udc([89a-f].))/g, (all, byte?: string) =>
    byte ? `\\x${byte.toUpperCase()}` : all,
  );
}

/** Splits text into lines without terminators. */
export function linesOf(text: string): string[] {
  if (text === '') return [];
  return (text.endsWith('\n') ? text.slice(0, -1) : text).split('\n');
}

export function joinLines(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join('');
}

/** @throws {AppError} INVALID for multi-line text */
export function requireOneLine(text: string, what: string): string {
  if (!text.includes('\n')) return text;
  throw new AppError(
    'INVALID',
    `expected one line as the ${what}, found ${text.split('\n').length}`,
  );
}

/** Omits private content, because more users can read evidence on the server than on the host. */
async function textDifferences(
  write: FileChange,
  { files }: MachineView,
  isForbidden?: (line: string, at: number) => boolean,
): Promise<Difference[]> {
  const { path, was, content } = write;
  const differences = isForbidden
    ? forbiddenLines(path, was ?? '', isForbidden)
    : [lineDifference(path, was ?? '', content)];
  const hidden = (await isPrivate(write, files)) && {
    expected: isForbidden ? 'no such line' : 'the content defined by the rule',
    found: `${isForbidden ? 'a line that the rule forbids' : 'a mismatch'} ${CONTENT_HIDDEN}`,
  };
  return differences.map((difference) => {
    // Account names are public in /etc/passwd.
    const account =
      ['/etc/passwd', '/etc/shadow'].includes(path) &&
      /^" *([\w.@-]{1,32}\$?):/.exec(difference.found)?.[1];
    const what = account ? `${difference.what} (account ${account})` : difference.what;
    return { ...difference, what, ...hidden };
  });
}

function forbiddenLines(
  path: string,
  text: string,
  isForbidden: (line: string, at: number) => boolean,
): Difference[] {
  return [...linesOf(text).entries()]
    .filter(([at, line]) => isForbidden(line, at))
    .slice(0, FORBIDDEN_LINES_MAX)
    .map(([at, line]) => ({
      what: `line ${at + 1} of ${path}`,
      expected: 'no such line',
      found: quotedLine(line),
    }));
}
