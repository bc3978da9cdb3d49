import { posix } from 'node:path';
import { z } from 'zod';
import { accountClaims, pathObject, presenceClaims, valueClaims } from '../definitions/claims';
import { COMPLIANT, defineRuleType, type Finding } from '../definitions/define-rule-type';
import { count, path, rightsSchema, yesOrNo } from '../definitions/parameter-schemas';
import { extractedFinding } from '../inspection/archives/extracted-finding';
import type { MachineView } from '../inspection/machine-view';
import { rightsOf } from '../inspection/rights';
import type { Change, UnpackChange } from '../planning/change';

export const archive = defineRuleType({
  name: 'archive',
  summary: 'Extracts an archive into a directory.',
  proof:
    "The path in creates exists; a symlink is not followed. With owner or group, the archive's files and directories have them. With verify, every entry of the archive exists with its content, link target and executable bit; a file is hashed again when its size or change time differs. Extra files, and what another rule manages, are not examined. Without verify, deleted and changed files are not detected.",
  parameters: z.strictObject({
    file: path
      .regex(/\.(?:tar|tar\.\w+|tgz|txz|tbz2|zip)$/, 'expected a .tar, .tar.gz or .zip')
      .describe('Local archive. Use get-url to download and verify it.'),
    directory: path.describe('Destination directory.'),
    creates: path.describe(
      'File that exists after extraction, ideally with the version in its name.',
    ),
    owner: rightsSchema.owner.describe(
      'Owner of the extracted files and directories, by name or UID.',
    ),
    group: rightsSchema.group.describe('Their group, by name or GID.'),
    strip_components: count(0, 32)
      .optional()
      .describe(
        'Number of leading directories to remove from each name, as tar does. A missing destination directory is then created.',
      ),
    verify: yesOrNo
      .optional()
      .describe(
        'Set to true to detect and restore deleted or changed files. Keep the archive on the host.',
      ),
  }),
  reserves: ({ creates }) => creates,
  manages({ file, creates, owner, group, verify }) {
    const object = `the files extracted with ${pathObject(creates)}`;
    return [
      ...presenceClaims(creates, true),
      ...accountClaims(object, { owner, group }),
      ...valueClaims(object, { archive: verify ? file : undefined }),
    ];
  },
  async inspect({ file, directory, creates, strip_components, verify = false, ...names }, machine) {
    const hasOwner = (names.owner ?? names.group) !== undefined;
    const change: UnpackChange = {
      is: 'unpack',
      path: directory,
      archive: file,
      ...(hasOwner && { owner: rightsOf(names, await machine.accounts()) }),
      ...(strip_components && { stripComponents: strip_components }),
    };
    machine.requireLabel?.(creates);
    if ((await machine.files.facts(creates)) === undefined)
      return missingFinding(creates, change, machine);
    return verify || hasOwner ? extractedFinding(change, verify, machine) : COMPLIANT;
  },
});

async function missingFinding(
  creates: string,
  change: UnpackChange,
  machine: MachineView,
): Promise<Finding> {
  const { archive: file, owner, stripComponents } = change;
  const { files } = machine;
  const differences = [{ what: creates, expected: `extracted from ${file}`, found: 'nothing' }];
  if ((await files.facts(file)) === undefined) {
    return { differences, changes: [], remark: `${file} does not exist` };
  }
  const directory = posix.resolve(change.path);
  const isMissing = stripComponents && directory !== '/' && !(await files.facts(directory));
  const make: Change[] = isMissing
    ? [{ is: 'directory', path: directory, rights: owner ?? {} }]
    : [];
  // Extraction leaves existing directories as they are.
  const existing = owner && !isMissing ? await extractedFinding(change, false, machine) : COMPLIANT;
  return { differences, changes: [...make, change, ...existing.changes.flatMap(directoriesOf)] };
}

function directoriesOf(change: Change): Change[] {
  if (change.is !== 'tree') return [];
  const parts = change.parts.filter((part) => part.is === 'rights' && part.isDirectory);
  return parts.length === 0 ? [] : [{ ...change, parts }];
}
