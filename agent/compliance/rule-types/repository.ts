import { z } from 'zod';
import { valueClaims } from '../definitions/claims';
import { defineRuleType, joinFindings } from '../definitions/define-rule-type';
import { column, entryName, MULTILINE, oneLine } from '../definitions/parameter-schemas';
import { aptObjection } from '../inspection/packages/apt-sources';
import { findPackageManager } from '../inspection/packages/package-managers';
import { rpmObjection } from '../inspection/packages/rpm-repositories';
import { textFinding } from '../inspection/text-finding';
import type { Change } from '../planning/change';

const COMMAND_MS = 300_000;

export const repository = defineRuleType({
  name: 'repository',
  summary: 'Manages a package repository and its signing key.',
  proof:
    "The rule's files have the URL and key, and apt, dnf or zypper reads its configuration and lists the repository as enabled, without a dnf 5 override of its URL or signature check; yum and rpm-ostree are not asked. The repository is contacted only after a change, so it may be unreachable or its key may have expired.",
  parameters: z.strictObject({
    name: entryName.describe('Repository file name.'),
    url: column
      .regex(
        /^(?:https?|file):\/\//,
        'expected a URL that starts with https://, http:// or file:///',
      )
      .describe('Source URL.'),
    suite: column
      .default('stable')
      .describe('apt suite, such as bookworm, or ./ for a flat repository.'),
    components: oneLine.default('main').describe('apt components, such as main contrib.'),
    key: z
      .string()
      .max(262_144)
      .regex(
        /-----BEGIN PGP PUBLIC KEY BLOCK-----/,
        'expected a public key starting with -----BEGIN PGP PUBLIC KEY BLOCK-----; key IDs and URLs are not supported',
      )
      .describe('Public signing key, from gpg --armor --export.')
      .meta(MULTILINE),
  }),
  manages: ({ name, url }) => valueClaims(`repository ${name}`, { URL: url.replace(/\/+$/, '') }),
  async inspect(wanted, machine) {
    const manager = await findPackageManager(machine.files);
    if (manager?.sources === undefined) {
      const found = manager === undefined ? 'no supported package manager' : manager.name;
      const what = `repository ${wanted.name}`;
      const differences = [{ what, expected: 'apt, dnf, yum or zypper', found }];
      return {
        differences,
        changes: [],
        remark: 'repositories are not supported for this package manager',
      };
    }
    const versionOf = await machine.packages();
    const version = await versionOf(manager.name);
    const files = manager
      .sources(wanted, typeof version === 'string' ? version : undefined)
      .map(({ path: file, content }) =>
        textFinding({ file, permissions: 0o644 }, machine, () => content),
      );
    const finding = joinFindings(await Promise.all(files));
    const objection = await (manager.name === 'apt'
      ? aptObjection(wanted, finding, machine)
      : rpmObjection({ name: wanted.name, manager: manager.name }, finding, machine));
    if (objection !== undefined) return objection;
    if (finding.changes.length === 0) return finding;
    const refresh = commandOf('package index', manager.refresh);
    const trust = manager.trust?.(wanted);
    const key = trust === undefined ? [] : [commandOf(`key of ${wanted.name}`, trust)];
    return { ...finding, changes: [...finding.changes, ...key, refresh] };
  },
});

function commandOf(object: string, words: readonly string[]): Change {
  return { is: 'command', object, words, timeoutMs: COMMAND_MS, isFollowUp: true };
}
