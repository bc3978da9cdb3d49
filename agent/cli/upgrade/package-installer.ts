import { basename } from 'node:path';
import { PACKAGE_COMMAND } from '@/agent/platform/own-command';
import { shellQuote } from '@/agent/platform/shell-quote';
import { AppError } from '@/common/base/errors';
import type { Machine } from '@/common/node/machine';
import type { Installer, UpgradePlan, VerifiedFiles } from './installer';

/** The name of the packages that `scripts/package/linux-packages.mjs` builds. */
const PACKAGE = 'opsbro-agent';

type Words = readonly [string, ...string[]];

interface PackageFormat {
  readonly kind: 'deb' | 'rpm';
  /** Prints the name of the package that owns the program first. */
  readonly owner: Words;
  /** Prints `NAME VERSION-RELEASE` of the installed package. */
  readonly installed: Words;
  /** Prints the same of a file, whose path follows. */
  readonly describe: Words;
  /** A shell condition: the package is completely installed. */
  readonly isComplete: string;
  /** A shell condition: an administrator has pinned the version. */
  readonly isHeld?: string;
  readonly install: string;
  /** Also installs over a newer or partly installed package. */
  readonly reinstall: string;
}

// biome-ignore lint/suspicious/noTemplateCurlyInString: the format of dpkg-query(1)
const DEB_FIELDS = '${Package} ${Version}';
const RPM_FIELDS = '%{NAME} %{VERSION}-%{RELEASE}\\n';

const FORMATS: readonly PackageFormat[] = [
  {
    kind: 'deb',
    owner: ['dpkg-query', '--search', PACKAGE_COMMAND],
    installed: ['dpkg-query', '--show', `--showformat=${DEB_FIELDS}`, PACKAGE],
    describe: ['dpkg-deb', '--show', `--showformat=${DEB_FIELDS}`],
    isComplete: `dpkg-query --status ${PACKAGE} | grep -q '^Status: .* ok installed$'`,
    isHeld: `dpkg-query --status ${PACKAGE} | grep -q '^Status: hold '`,
    install: 'dpkg --install',
    reinstall: 'dpkg --install',
  },
  {
    kind: 'rpm',
    owner: ['rpm', '--query', '--queryformat', '%{NAME}', '--file', PACKAGE_COMMAND],
    installed: ['rpm', '--query', '--queryformat', RPM_FIELDS, PACKAGE],
    describe: ['rpm', '--query', '--nosignature', '--queryformat', RPM_FIELDS, '--package'],
    isComplete: `rpm --verify --nodeps ${PACKAGE}`,
    // The agent has verified the build's own signature. Fedora 45 would demand one in the package.
    install: 'rpm --upgrade --nosignature',
    reinstall: 'rpm --upgrade --nosignature --oldpackage --replacepkgs --replacefiles',
  },
];

/** Upgrades through dpkg or rpm. @returns `undefined` unless the agent's package owns the program */
export async function packageInstaller(
  machine: Machine,
  platform: string,
): Promise<Installer | undefined> {
  for (const format of FORMATS) {
    const [program, ...words] = format.owner;
    const { code, output } = await machine.run(program, words);
    if (code !== 0 || !output.split(/:|\n/).includes(PACKAGE)) continue;
    if (format.isHeld && (await machine.run('/bin/sh', ['-c', format.isHeld])).code === 0) {
      throw new AppError(
        'CONFLICT',
        `The package ${PACKAGE} is on hold. Run "apt-mark unhold ${PACKAGE}" to allow upgrades.`,
      );
    }
    return {
      kind: format.kind,
      platform,
      command: PACKAGE_COMMAND,
      directory: '/usr/bin',
      needsPrevious: true,
      prepare: (files) => prepare(machine, format, files),
    };
  }
  return undefined;
}

async function prepare(
  machine: Machine,
  format: PackageFormat,
  { version, path, previousPath = '' }: VerifiedFiles,
): Promise<UpgradePlan> {
  const query = async ([program, ...words]: Words) => (await machine.run(program, words)).output;
  const installed = await query(format.installed);
  const previous = await query([...format.describe, previousPath]);
  const next = await query([...format.describe, path]);
  if (next.replace(/-\d+$/, '') !== `${PACKAGE} ${version.replaceAll('-', '~')}`)
    throw new AppError('INVALID', `${basename(path)} is not ${PACKAGE} ${version}, but: ${next}.`);
  if (previous !== installed) {
    throw new AppError(
      'CONFLICT',
      `A rollback needs the installed package, ${installed}, but its signed build has ${previous}. Sign and publish the installed package.`,
    );
  }
  return {
    install: `${format.install} ${shellQuote(path)}`,
    // An interrupted rpm can leave both versions in its database.
    restore: `installed=$(${format.installed.map(shellQuote).join(' ')} || :)
case $installed in
  *${shellQuote(previous)}* | *${shellQuote(next)}*) ;;
  *) superseded ;;
esac
{ [ "$installed" = ${shellQuote(previous)} ] && ${format.isComplete}; } ||
  ${format.reinstall} ${shellQuote(previousPath)}`,
  };
}
