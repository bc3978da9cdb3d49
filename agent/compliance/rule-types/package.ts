import { z } from 'zod';
import type { Difference } from '@/common/domain/compliance';
import { AppError } from '@/common/errors';
import { Missing } from '@/common/expression/values';
import type { Change } from '../change';
import { compareVersions } from '../compare-versions';
import { COMPLIANT, defineRuleType } from '../define-rule-type';
import { findPackageManager } from '../package-managers';
import { yesOrNo } from '../parameter-forms';

const COMMAND_MS = 600_000;
const packageName = z
  .string()
  .regex(/^[A-Za-z0-9][A-Za-z0-9+._-]{0,127}$/, 'expected the name of a package, such as nginx');

export const packageInstalled = defineRuleType({
  name: 'package',
  originalName: 'package-install',
  summary:
    'Packages are installed, or are not: by apt, dnf, yum, zypper, apk or pacman, whichever the machine has.',
  parameters: z.strictObject({
    packages: z.array(packageName).min(1).max(256).describe('Their names.'),
    installed: yesOrNo.default(true).describe('false for packages that shall not be there.'),
    at_least: z
      .union([z.string(), z.number()])
      .refine((version) => typeof version === 'string' || Number.isInteger(version), {
        error: 'expected the version in quotes, since 1.20 without them is 1.2',
      })
      .transform(String)
      .pipe(z.string().regex(/^[0-9A-Za-z][\w.+~:-]{0,127}$/, 'expected a version, such as "1.22"'))
      .optional()
      .describe(
        'The oldest version that will do; the newest there is comes in place of an older one.',
      ),
  }),
  async inspect({ packages, installed, at_least: oldest }, machine) {
    const versionOf = await machine.packages();
    const wrong: (readonly [name: string, need: Need, difference: Difference])[] = [];
    for (const name of packages) {
      const found = await versionOf(name);
      if (found instanceof Missing) throw new AppError('INVALID', found.reason);
      const state = { installed, oldest, found };
      const need = needOf(state);
      if (need !== undefined) wrong.push([name, need, differenceOf(name, state)]);
    }
    if (wrong.length === 0) return COMPLIANT;
    const differences = wrong.map(([, , difference]) => difference);
    const manager = await findPackageManager(machine.files);
    if (manager === undefined) {
      return { differences, changes: [], remark: 'nothing that is known here installs packages' };
    }
    const changes = wrong.map(([name, need]) =>
      commandOf(`package ${name}`, [...manager[need], name]),
    );
    // A list that is older than the package, or was never fetched, would not have it.
    const isFetched = wrong.some(([, need]) => need !== 'remove');
    const fetch = isFetched ? [commandOf('lists of packages', manager.refresh)] : [];
    return { differences, changes: [...fetch, ...changes] };
  },
});

type Need = 'install' | 'upgrade' | 'remove';

function commandOf(object: string, words: readonly string[]): Change {
  return { is: 'command', object, words, timeoutMs: COMMAND_MS };
}

interface PackageState {
  readonly installed: boolean;
  readonly oldest: string | undefined;
  readonly found: string | undefined;
}

/** What has to be done with it; `undefined` where it is as it shall be. */
function needOf({ installed, oldest, found }: PackageState): Need | undefined {
  if (!installed) return found === undefined ? undefined : 'remove';
  if (found === undefined) return 'install';
  return oldest !== undefined && compareVersions(found, oldest) < 0 ? 'upgrade' : undefined;
}

function differenceOf(name: string, { installed, oldest, found }: PackageState): Difference {
  const wanted = oldest === undefined ? 'installed' : `${oldest} or newer`;
  return {
    what: `package ${name}`,
    expected: installed ? wanted : 'not installed',
    found: found === undefined ? 'not installed' : `installed, ${found}`,
  };
}
