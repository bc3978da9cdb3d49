import { posix } from 'node:path';
import { z } from 'zod';
import { pathClaims } from '../definitions/claims';
import {
  COMPLIANT,
  defineRuleType,
  doubtfulFinding,
  type Finding,
  joinFindings,
  manualFinding,
} from '../definitions/define-rule-type';
import { entryName, MULTILINE, present } from '../definitions/parameter-schemas';
import { textWithoutAccess } from '../definitions/removed-access';
import type { FileReader } from '../files/file-reader';
import { readLinked } from '../files/read-linked';
import { grantsFinding } from '../inspection/sudo-grants';
import { readSudoPolicy } from '../inspection/sudo-policy';
import { absentFinding, textFinding } from '../inspection/text-finding';

/** sudo-rs prefers the second. Either program may be the one in use. */
const MAIN_FILES = ['/etc/sudoers', '/etc/sudoers-rs'];

export const sudoers = defineRuleType({
  name: 'sudoers',
  summary: 'Manages a sudoers entry, validated by visudo.',
  proof:
    'The file has the entry, and visudo -c accepts the whole policy and lists the file. For grants on ALL hosts to local users and up to 16 members of a group, sudo -l shows no later entry that denies a command or overrides NOPASSWD. A removal proves only that the file is absent. Unknown if an installed sudo does not answer, or another file is invalid.',
  parameters: z
    .strictObject({
      name: entryName.describe('File name in /etc/sudoers.d.'),
      entry: z
        .string()
        .min(1)
        .max(65_536)
        .optional()
        .describe('In sudoers(5) format, such as deploy ALL=(root) NOPASSWD: /usr/bin/systemctl.')
        .meta(MULTILINE),
      present,
    })
    .refine(({ entry, present }) => !present || entry !== undefined, {
      error: 'expected an entry',
    }),
  manages({ name, entry = '', present }) {
    const content = (text: string): string =>
      canonicalSudoers(text) === canonicalSudoers(entry) ? text : `${entry.trimEnd()}\n`;
    const managed = { type: 'file', content, permissions: 0o440 } as const;
    return pathClaims(`/etc/sudoers.d/${name}`, present ? managed : { type: 'nothing' });
  },
  withoutAccess(wanted, removed) {
    const { name, entry = '', present } = wanted;
    const left = present ? textWithoutAccess(`/etc/sudoers.d/${name}`, entry, removed) : entry;
    if (left === entry) return wanted;
    return left.trim() === '' ? undefined : { ...wanted, entry: left };
  },
  async inspect({ name, entry = '', present }, machine) {
    const file = `/etc/sudoers.d/${name}`;
    if (!present) {
      const removal = await absentFinding(file, machine);
      // Another file may include this one by name.
      if (removal.differences.length === 0) await readSudoPolicy({ file, text: '' }, machine);
      return removal;
    }
    const check = ['visudo', '-c', '-q', '-f', '{file}'];
    // Older sudo versions ignore a last line without a newline.
    const wanted = `${entry.trimEnd()}\n`;
    const edit = (text: string) =>
      text.endsWith('\n') && canonicalSudoers(text) === canonicalSudoers(wanted) ? text : wanted;
    const own = await textFinding(
      { file, owner: '0', group: '0', permissions: 0o440, check },
      machine,
      edit,
    );
    const policy =
      own.differences.length > 0
        ? undefined
        : await readSudoPolicy({ file, text: wanted }, machine);
    const unverified = MAIN_FILES.slice(policy?.parsed?.includes(file) ? 1 : 0);
    const included = joinFindings([
      own,
      ...(await Promise.all(unverified.map((main) => includeFinding(main, file, machine.files)))),
    ]);
    if (policy === undefined || included.differences.length > 0) return included;
    if (policy.failure !== undefined) return doubtfulFinding(policy.failure);
    if (policy.parsed?.includes(file) ?? true) return grantsFinding(wanted, policy, machine);
    const difference = { what: file, expected: 'read by sudo', found: 'skipped' };
    return manualFinding([difference], 'run "visudo -c" to see why');
  },
});

/** An entry has no effect unless the main file includes it, directly or through other files. */
async function includeFinding(main: string, file: string, files: FileReader): Promise<Finding> {
  // Some distributions keep the main file under /usr.
  if ((await files.facts(main)) === undefined) return COMPLIANT;
  const included = new Set([main]);
  for (const path of included) {
    const { text } = await readLinked(path, files);
    for (const [, isDirectory, name = ''] of text.matchAll(
      /^(?:#|[ \t]*@)include(dir)?[ \t]+"?([^\s"]+)/gm,
    )) {
      const target = posix.resolve(posix.dirname(path), name);
      if ([file, posix.dirname(file)].includes(target)) return COMPLIANT;
      if (isDirectory === undefined) included.add(target);
    }
  }
  const difference = { what: file, expected: `included by ${main}`, found: 'not included' };
  return manualFinding([difference], 'add "@includedir /etc/sudoers.d" with visudo');
}

/** Removes comments, line continuations and optional spaces. `#include` and `#1000` are not comments. */
function canonicalSudoers(text: string): string {
  return text
    .replace(/^([^"\\#\n]*)(?<!\S)#(?!include|-?\d)[^\n]*/gm, '$1')
    .replace(/^([^#"\n]*[^#\\\n])\\\n/gm, '$1 ')
    .split('\n')
    .map(canonicalLine)
    .filter((line) => line !== '')
    .join('\n');
}

function canonicalLine(line: string): string {
  if (/["\\]|#include/.test(line)) return line;
  const spaced = line
    .replace(/[ \t]+/g, ' ')
    .replace(/^ | $/g, '')
    .replace(/ ?, ?/g, ',');
  if (spaced.startsWith('Defaults')) return spaced.replace(/ ?= ?/, '=');
  // Spaces are significant in command arguments.
  return spaced.replace(/^[^/]*/, (head) => head.replace(/ ?([=():]) ?/g, '$1'));
}
