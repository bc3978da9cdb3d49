import { posix } from 'node:path';
import { z } from 'zod';
import { pathClaims, pathObject, valueClaims } from '../definitions/claims';
import { defineRuleType, type Finding, joinFindings } from '../definitions/define-rule-type';
import {
  count,
  type DesiredPermissions,
  path,
  rightsSchema,
  yesOrNo,
} from '../definitions/parameter-schemas';
import { absentDirectoryFinding } from '../inspection/directories/absent-directory';
import { oldReleasesFinding } from '../inspection/directories/old-releases';
import { accessFinding } from '../inspection/effective-access';
import type { MachineView } from '../inspection/machine-view';
import { rightsDifferences, rightsOf } from '../inspection/rights';

export const directory = defineRuleType({
  name: 'directory',
  summary:
    'Manages or removes a directory, and removes old releases from it. The parent must exist.',
  proof:
    'The path is a directory with the given owner, group and mode, which no ACL entry widens, or is absent with present: false. With keep_newest, no subdirectory has that many newer ones, unless a symlink, a process, a mount or another rule uses it. Other contents and the default ACL are not examined.',
  parameters: z
    .strictObject({
      directory: path.describe('Directory path.'),
      ...rightsSchema,
      present: yesOrNo.optional().describe('Set to false to remove the directory if it is empty.'),
      recursive: yesOrNo
        .optional()
        .describe('With present: false, also remove everything in it. This cannot be rolled back.'),
      keep_newest: count(1, 10_000)
        .optional()
        .describe(
          'Number of subdirectories to keep, such as releases. Older ones are removed unless they are in use. This cannot be rolled back.',
        ),
    })
    .refine(({ present, recursive }) => !recursive || present === false, {
      path: ['recursive'],
      error: 'recursive requires present: false; it does not apply permissions to the content',
    })
    .refine(({ present, keep_newest }) => present !== false || keep_newest === undefined, {
      path: ['keep_newest'],
      error: 'keep_newest cannot be combined with present: false',
    })
    .refine(
      ({ directory, present, keep_newest }) =>
        (present !== false && keep_newest === undefined) ||
        (directory !== '/' && directory === posix.resolve(directory)),
      {
        path: ['directory'],
        error:
          'a removal needs a path other than /, without ".", "..", "//" or a final "/"; check whether a reference in it is empty',
      },
    ),
  manages: ({ directory, present = true, keep_newest, ...rights }) =>
    present
      ? [
          ...pathClaims(directory, { ...rights, type: 'directory' }),
          ...valueClaims(pathObject(directory), { 'number of releases': keep_newest }),
        ]
      : pathClaims(directory, { type: 'nothing' }),
  async inspect({ directory, present = true, recursive = false, keep_newest, ...rights }, machine) {
    if (!present) return absentDirectoryFinding(directory, recursive, machine);
    const own = await directoryFinding(directory, rights, machine);
    const prunes = keep_newest && (await machine.files.facts(directory))?.kind === 'directory';
    return prunes
      ? joinFindings([own, await oldReleasesFinding(directory, keep_newest, machine)])
      : own;
  },
});

async function directoryFinding(
  wanted: string,
  wantedRights: DesiredPermissions,
  machine: MachineView,
): Promise<Finding> {
  const accounts = await machine.accounts();
  const rights = rightsOf(wantedRights, accounts);
  machine.requireLabel?.(wanted);
  const facts = await machine.files.facts(wanted);
  if (facts?.kind !== 'directory') {
    const found = facts === undefined ? 'nothing' : `a ${facts.kind}`;
    const differences = [{ what: wanted, expected: 'a directory', found }];
    if (facts === undefined) {
      return { differences, changes: [{ is: 'directory', path: wanted, rights }] };
    }
    return { differences, changes: [], remark: `a ${facts.kind} exists at this path` };
  }
  const differences = rightsDifferences(wanted, rights, facts, accounts);
  if (differences.length === 0) return accessFinding(wanted, wantedRights, machine);
  return { differences, changes: [{ is: 'rights', path: wanted, rights, isDirectory: true }] };
}
