import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import type { Difference } from '@/common/compliance/compliance';
import { Missing } from '@/common/expression/values';
import type { CommandChange } from '../change';
import { compareApkVersions, compareVersions } from '../compare-versions';
import { COMPLIANT, defineRuleType } from '../define-rule-type';
import { findPackageManager } from '../package-managers';
import { unsignedText, yesOrNo } from '../parameter-schemas';

const COMMAND_MS = 600_000;
const packageName = z
  .string()
  .regex(/^[A-Za-z0-9][A-Za-z0-9+._-]{0,127}$/, 'expected the name of a package, such as nginx');

export const packageInstalled = defineRuleType({
  name: 'package',
  originalName: 'package-install',
  summary: 'Installs or removes packages with apt, dnf, yum, zypper, apk, pacman or rpm-ostree.',
  parameters: z.strictObject({
    packages: z.array(packageName).min(1).max(256).describe('Package names.'),
    installed: yesOrNo.default(true).describe('Set to false to remove the packages.'),
    at_least: z
      .union([z.string(), z.number()])
      .refine((version) => typeof version === 'string' || Number.isInteger(version), {
        error: 'expected the version in quotes: YAML reads an unquoted 1.20 as 1.2',
      })
      .transform(unsignedText)
      .pipe(z.string().regex(/^[0-9A-Za-z][\w.+~:-]{0,127}$/, 'expected a version, such as "1.22"'))
      .optional()
      .describe('Minimum version. Older versions are upgraded to the latest.'),
  }),
  async inspect({ packages, installed, at_least: oldest }, machine) {
    const versionOf = await machine.packages();
    const manager = await findPackageManager(machine.files);
    const wrong: (readonly [name: string, need: Need, difference: Difference])[] = [];
    for (const name of packages) {
      const found = await versionOf(name, undefined, !installed);
      if (found instanceof Missing) throw new AppError('INVALID', found.reason);
      const state = { installed, oldest, found };
      const need = needOf(state, manager?.name);
      if (need !== undefined) wrong.push([name, need, differenceOf(name, state)]);
    }
    if (wrong.length === 0) return COMPLIANT;
    const differences = wrong.map(([, , difference]) => difference);
    if (manager === undefined) {
      return { differences, changes: [], remark: 'no supported package manager' };
    }
    const changes: CommandChange[] = [];
    for (const [name, need] of wrong) {
      const words = manager[need];
      if (words === undefined)
        return {
          differences,
          changes: [],
          remark: `${need} ${name} with ${manager.name} and reboot`,
        };
      changes.push(commandOf(`package ${name}`, [...words, name], manager.okCodes));
    }
    // A stale or missing index would not list the package.
    const isFetched = wrong.some(([, need]) => need !== 'remove');
    // One unreachable repository fails the refresh, but the package may come from another.
    const fetch = isFetched ? [commandOf('package index', manager.refresh, 'any')] : [];
    return { differences, changes: [...fetch, ...changes] };
  },
});

type Need = 'install' | 'upgrade' | 'remove';

function commandOf(
  object: string,
  words: readonly string[],
  okCodes: CommandChange['okCodes'] = [],
): CommandChange {
  return { is: 'command', object, words, okCodes, timeoutMs: COMMAND_MS };
}

interface PackageState {
  readonly installed: boolean;
  readonly oldest: string | undefined;
  readonly found: string | undefined;
}

/** The required action; `undefined` if the package is compliant. */
function needOf({ installed, oldest, found }: PackageState, manager?: string): Need | undefined {
  const compare = manager === 'apk' ? compareApkVersions : compareVersions;
  if (!installed) return found === undefined ? undefined : 'remove';
  if (found === undefined) return 'install';
  return oldest !== undefined && compare(found, oldest) < 0 ? 'upgrade' : undefined;
}

function differenceOf(name: string, { installed, oldest, found }: PackageState): Difference {
  const wanted = oldest === undefined ? 'installed' : `${oldest} or newer`;
  return {
    what: `package ${name}`,
    expected: installed ? wanted : 'not installed',
    found: found === undefined ? 'not installed' : `installed, ${found}`,
  };
}
