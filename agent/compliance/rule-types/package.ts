import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import type { Difference } from '@/common/compliance/compliance';
import { Missing } from '@/common/expression/values';
import { valueClaims } from '../definitions/claims';
import {
  COMPLIANT,
  defineRuleType,
  type Finding,
  heldFinding,
  joinFindings,
  manualFinding,
  withGoal,
} from '../definitions/define-rule-type';
import { unsignedText, yesOrNo } from '../definitions/parameter-schemas';
import { listOrText } from '../inspection/formats/list-parameter';
import type { MachineView } from '../inspection/machine-view';
import { compareApkVersions, compareVersions } from '../inspection/packages/compare-versions';
import { latestPackages } from '../inspection/packages/latest-packages';
import {
  PACKAGE_COMMAND_MS,
  type PackageAction,
  packageCommand,
} from '../inspection/packages/package-command';
import { findPackageManager, type PackageManager } from '../inspection/packages/package-managers';
import { hasAptIndex } from '../inspection/packages/virtual-packages';
import type { CommandChange } from '../planning/change';

const packageName = z
  .string()
  .regex(/^[A-Za-z0-9][A-Za-z0-9+._-]{0,127}$/, 'expected the name of a package, such as nginx');

const packageVersion = z
  .union([z.string(), z.number()])
  .refine((version) => typeof version === 'string' || Number.isInteger(version), {
    error: 'expected the version in quotes: YAML reads an unquoted 1.20 as 1.2',
  })
  .transform(unsignedText)
  .pipe(z.string().regex(/^[0-9A-Za-z][\w.+~:-]{0,127}$/, 'expected a version, such as "1.22"'));

/** Stands for the latest version in claims: above every minimum, and equal to no exact version. */
const NEWEST = '9999:999999999999999';

export const packageInstalled = defineRuleType({
  name: 'package',
  originalName: 'package-install',
  summary: 'Installs or removes packages with apt, dnf, yum, zypper, apk, pacman or rpm-ostree.',
  proof:
    'The package database lists each package, or a provider of it, in the required version, or lists neither with installed: false. A package whose installation or removal did not finish satisfies neither. With latest, the package manager offers no upgrade, and every repository was refreshed in the last two days; otherwise the rule is unknown. Package files are not verified, and running processes may still use an older version.',
  parameters: z
    .strictObject({
      packages: listOrText(z.array(packageName).min(1).max(256)).describe('Package names.'),
      installed: yesOrNo.default(true).describe('Set to false to remove the packages.'),
      at_least: packageVersion
        .optional()
        .describe('Minimum version. Older versions are upgraded to the latest.'),
      version: packageVersion
        .optional()
        .describe(
          'Exact version as the package manager prints it, such as "1.26.3-3". Others are upgraded or downgraded.',
        ),
      latest: yesOrNo
        .optional()
        .describe(
          'Set to true to upgrade whenever a repository has a newer version. An enforced rule refreshes the package index daily.',
        ),
      allow_removal: listOrText(z.array(packageName).max(256))
        .optional()
        .describe('Other packages that the change may remove. Default: none.'),
    })
    .refine(
      ({ version, at_least, installed }) =>
        version === undefined || (installed && at_least === undefined),
      {
        error: 'version cannot be combined with at_least or installed: false',
      },
    )
    .refine(({ latest, version, installed }) => !latest || (installed && version === undefined), {
      error: 'latest cannot be combined with version or installed: false',
    }),
  manages: ({ packages, installed, version, at_least, latest }) =>
    packages.flatMap((name) => [
      ...valueClaims(`package ${name}`, { installation: installed }),
      {
        object: `package ${name}`,
        property: 'version',
        edit: (found: string) => (latest ? NEWEST : versionAfter(found, version, at_least)),
      },
    ]),
  async inspect({ packages, ...wanted }, machine) {
    const manager = await findPackageManager(machine.files);
    const wrong: Drift[] = [];
    const providers: Finding[] = [];
    for (const name of new Set(packages)) {
      const drift = await driftOf(name, wanted, manager?.name, machine);
      if (drift !== undefined) wrong.push(drift);
      else if (!wanted.installed && manager)
        providers.push(await providerFinding(name, packages, manager.name, machine));
    }
    if (wanted.latest) return latestFinding(packages, wrong, wanted, machine);
    return joinFindings([
      wrong.length === 0 ? COMPLIANT : findingOf(wrong, wanted, manager),
      ...providers,
    ]);
  },
});

interface DesiredState {
  readonly installed: boolean;
  readonly at_least?: string | undefined;
  readonly version?: string | undefined;
  readonly allow_removal?: readonly string[] | undefined;
}

interface Drift {
  readonly name: string;
  readonly action: PackageAction;
  readonly difference: Difference;
}

/** @param wrong the packages that are missing or below their minimum version */
async function latestFinding(
  packages: readonly string[],
  wrong: readonly Drift[],
  wanted: DesiredState,
  machine: MachineView,
): Promise<Finding> {
  const manager = await findPackageManager(machine.files);
  if (manager === undefined) throw new AppError('INVALID', 'no supported package manager');
  const versionOf = await machine.packages();
  const installed = new Map<string, string>();
  const others = packages.filter((name) => wrong.every((each) => each.name !== name));
  for (const name of others) {
    const version = await versionOf(name);
    if (typeof version !== 'string')
      throw new AppError(
        'INVALID',
        `${name} is a virtual package, which has no latest version; name its provider`,
      );
    installed.set(name, version);
  }
  const { newer, doubt, isRefreshDue, refresh } = await latestPackages(
    manager.name,
    installed,
    machine,
  );
  const outdated = [...installed].flatMap(([name, version]): Drift[] => {
    const difference = {
      what: `package ${name}`,
      expected: `the latest version, ${newer.get(name)}`,
      found: `installed, ${version}`,
    };
    return newer.has(name) ? [{ name, action: 'upgrade', difference }] : [];
  });
  const all = [...wrong, ...outdated];
  if (all.length > 0) {
    const finding = findingOf(all, wanted, manager);
    const changes = finding.changes.map((each, at) => (at === 0 ? refresh : each));
    return withGoal(
      { ...finding, changes },
      outdated.map(({ name }) => newer.get(name)).join(', ') || 'latest',
    );
  }
  const finding =
    doubt === undefined
      ? COMPLIANT
      : heldFinding('unknown', 'unknown', `the latest versions are unknown: ${doubt}`);
  return isRefreshDue ? { ...finding, preparation: refresh } : finding;
}

async function driftOf(
  name: string,
  wanted: DesiredState,
  manager: string | undefined,
  machine: MachineView,
): Promise<Drift | undefined> {
  const versionOf = await machine.packages();
  const version = await versionOf(name, undefined, !wanted.installed);
  if (version instanceof Missing) throw new AppError('INVALID', version.reason);
  const action = actionOf(wanted, version, manager);
  if (action === undefined) return undefined;
  const found =
    version === undefined
      ? await absenceOf(name, wanted, manager, machine)
      : `installed, ${version}`;
  if (found === undefined) return undefined;
  return {
    name,
    action,
    difference: { what: `package ${name}`, expected: expectedText(wanted), found },
  };
}

/** Describes a package that is not installed; `undefined` if a provider satisfies the rule. */
async function absenceOf(
  name: string,
  { version, at_least }: DesiredState,
  manager: string | undefined,
  machine: MachineView,
): Promise<string | undefined> {
  const provider = manager && (await machine.provider(name, manager, 'install'));
  if (!provider) return 'not installed';
  if (manager === 'apt' && !(await hasAptIndex(machine.files)))
    return `only its provider ${provider}, and no apt index that shows whether it is virtual`;
  // A provider's version says nothing about the virtual package.
  return (version ?? at_least) && `a virtual package provided by ${provider}`;
}

/** A package that the rule does not name is reported, but not removed. */
async function providerFinding(
  name: string,
  listed: readonly string[],
  manager: string,
  machine: MachineView,
): Promise<Finding> {
  const provider = await machine.provider(name, manager, 'remove');
  if (provider === undefined || listed.includes(provider)) return COMPLIANT;
  return manualFinding(
    [{ what: `package ${name}`, expected: 'not installed', found: `provided by ${provider}` }],
    `to remove ${provider}, list it in packages`,
  );
}

/** The required action; `undefined` if the package is compliant. */
function actionOf(
  { installed, at_least, version }: DesiredState,
  found: string | undefined,
  manager: string | undefined,
): PackageAction | undefined {
  const compare = manager === 'apk' ? compareApkVersions : compareVersions;
  if (!installed) return found === undefined ? undefined : 'remove';
  if (found === undefined) return 'install';
  const order = compare(found, version ?? at_least ?? found);
  if (order < 0) return 'upgrade';
  return order > 0 && version !== undefined ? 'downgrade' : undefined;
}

function expectedText({ installed, at_least, version }: DesiredState): string {
  if (!installed) return 'not installed';
  return at_least === undefined ? (version ?? 'installed') : `${at_least} or newer`;
}

function findingOf(
  wrong: readonly Drift[],
  { installed, version, allow_removal: allowed = [] }: DesiredState,
  manager: PackageManager | undefined,
): Finding {
  const differences = wrong.map(({ difference }) => difference);
  if (manager === undefined) return manualFinding(differences, 'no supported package manager');
  // A stale or missing index would not list the package. One unreachable repository fails the
  // refresh, but the package may come from another.
  const refresh: CommandChange = {
    is: 'command',
    object: 'package index',
    words: manager.refresh,
    okCodes: 'any',
    timeoutMs: PACKAGE_COMMAND_MS,
  };
  const changes = installed ? [refresh] : [];
  // A new package may need the other version of an installed one.
  for (const action of ['remove', 'downgrade', 'upgrade', 'install'] as const) {
    const packages = wrong.filter((each) => each.action === action).map(({ name }) => name);
    if (packages.length === 0) continue;
    const command = packageCommand(manager, { action, packages, version, allowed });
    if (command === undefined)
      return manualFinding(
        differences,
        `${action} ${packages.join(', ')} with ${manager.name} and reboot`,
      );
    changes.push(command);
  }
  return { differences, changes };
}

/** The version that remediation leaves. A version without a revision matches each revision. */
function versionAfter(found: string, exact?: string, atLeast?: string): string {
  if (found === '') return exact ?? atLeast ?? '';
  const wanted = exact ?? atLeast ?? found;
  const isSame = compareVersions(found, wanted) === 0 || compareVersions(wanted, found) === 0;
  return isSame || (exact === undefined && compareVersions(found, wanted) > 0) ? found : wanted;
}
