import { z } from 'zod';
import type { Change } from '../change';
import { defineRuleType, joinFindings } from '../define-rule-type';
import { findPackageManager } from '../package-managers';
import { column, entryName, oneLine } from '../parameter-forms';
import { textFinding } from '../text-finding';

const COMMAND_MS = 300_000;

export const repository = defineRuleType({
  name: 'repository',
  summary: 'Packages may come from there too, signed with this key alone.',
  parameters: z.strictObject({
    name: entryName.describe('Of its file among the sources of packages.'),
    url: column.regex(/^(?:https?|file):\/\//, 'expected a URL').describe('Where it lies.'),
    suite: column.default('stable').describe('apt: bookworm; ./ for a repository without parts.'),
    components: oneLine.default('main').describe('apt: main contrib.'),
    key: z
      .string()
      .max(262_144)
      .regex(
        /-----BEGIN PGP PUBLIC KEY BLOCK-----/,
        'expected the public key itself, which begins with -----BEGIN PGP PUBLIC KEY BLOCK-----; what a server of keys gives out may be another one tomorrow',
      )
      .describe('The public key of whoever signs it, as gpg --armor --export writes it.'),
  }),
  async inspect(wanted, machine) {
    const manager = await findPackageManager(machine.files);
    if (manager?.sources === undefined) {
      const found = manager === undefined ? 'nothing that installs packages' : manager.name;
      const what = `repository ${wanted.name}`;
      const differences = [{ what, expected: 'apt, dnf, yum or zypper', found }];
      return { differences, changes: [], remark: 'its sources are not known here' };
    }
    const files = manager
      .sources(wanted)
      .map(({ path: file, content }) =>
        textFinding({ file, permissions: 0o644 }, machine, () => content),
      );
    const finding = joinFindings(await Promise.all(files));
    if (finding.changes.length === 0) return finding;
    const refresh = commandOf('lists of packages', manager.refresh);
    const trust = manager.trust?.(wanted);
    const key = trust === undefined ? [] : [commandOf(`key of ${wanted.name}`, trust)];
    return { ...finding, changes: [...finding.changes, ...key, refresh] };
  },
});

function commandOf(object: string, words: readonly string[]): Change {
  return { is: 'command', object, words, timeoutMs: COMMAND_MS, isFollowUp: true };
}
