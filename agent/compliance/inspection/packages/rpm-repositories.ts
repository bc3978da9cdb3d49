import { AppError } from '@/common/base/errors';
import {
  deferredFinding,
  type Finding,
  manualFinding,
  RejectedConfiguration,
  unverifiedFinding,
} from '../../definitions/define-rule-type';
import { type ConfigurationFile, inputsOf, readConfiguration } from '../configuration-files';
import type { MachineView } from '../machine-view';
import { failureOf } from '../program-answers';
import { linesOf } from '../text-finding';

interface RepositoryList {
  /** Lists the enabled repositories, without the network, a lock or a log entry. */
  readonly words: (scratchDirectory: string) => readonly string[];
  /** Captures the ID in a line of the list. */
  readonly id: RegExp;
  readonly configuration: readonly string[];
}

/** Keeps dnf's logs in a temporary directory below $0. */
const DNF = `logs=$(mktemp -d -p "$0" opsbro-dnf.XXXXXXXX) || exit 2
trap 'rm -rf "$logs"' EXIT
dnf --quiet --cacheonly --setopt=plugins=0 --setopt=logdir="$logs" "$@"`;
/** dnf 5 applies these over every repository file. */
const OVERRIDES = ['/etc/dnf/repos.override.d/', '/usr/share/dnf5/repos.override.d/'];

const LISTS: Readonly<Record<string, RepositoryList>> = {
  dnf: {
    words: (scratch) => ['sh', '-c', DNF, scratch, 'repolist', '--enabled'],
    id: /^(\S+)/,
    configuration: ['/etc/dnf/dnf.conf', ...OVERRIDES],
  },
  zypper: {
    words: () => [
      'env',
      'ZYPP_READONLY_HACK=1',
      'ZYPP_LOGFILE=/dev/null',
      'zypper',
      '--xmlout',
      'repos',
    ],
    id: /^<repo alias="([^"]*)".* enabled="1"/,
    configuration: ['/etc/zypp/zypp.conf'],
  },
};
const ZYPPER_NO_REPOSITORIES = 6;

/**
 * Whether dnf, yum, rpm-ostree or zypper uses the rule's repository file.
 * @param files the drift of the rule's own files
 * @returns what to report instead; `undefined` if the package manager agrees
 */
export async function rpmObjection(
  { name, manager }: { readonly name: string; readonly manager: string },
  files: Finding,
  machine: MachineView,
): Promise<Finding | undefined> {
  const directory = manager === 'zypper' ? '/etc/zypp/repos.d/' : '/etc/yum.repos.d/';
  const own = `${directory}${name}.repo`;
  const what = `repository ${name}`;
  const definitions = await readConfiguration([directory], machine.files);
  // dnf 4 uses the first definition of an ID. dnf 5 fails, and the others have no defined order.
  const usesFirst = manager === 'dnf' && (await machine.files.facts('/usr/bin/dnf5')) === undefined;
  const other = definitions.find(
    ({ path, text = '' }) =>
      path.endsWith('.repo') &&
      (usesFirst ? path < own : path !== own) &&
      linesOf(text).some((line) => line.startsWith(`[${name}]`)),
  );
  if (other !== undefined)
    return manualFinding(
      [{ what, expected: `defined in ${own}`, found: `defined in ${other.path}` }],
      `remove [${name}] from ${other.path}, or give the rule another name`,
    );
  const list = LISTS[manager];
  if (list === undefined || files.changes.length > 0) return undefined;
  const settings = await readConfiguration(list.configuration, machine.files);
  const cache = inputsOf([...definitions, ...settings]);
  const exit = await machine.ask(list.words(machine.scratchDirectory), {
    ...cache,
    isPrivileged: true,
  });
  // zypper reports its errors as XML.
  const message =
    exit.is === 'ended' &&
    /<message type="error">([^<]+)/.exec(exit.stdout)?.[1]?.trim().replaceAll('\n', ' ');
  const failure = `${manager} cannot list its repositories: ${message || failureOf(exit)}`;
  if (exit.is === 'failed') throw new AppError('INVALID', failure);
  if (![0, ZYPPER_NO_REPOSITORIES].includes(exit.code)) throw new RejectedConfiguration(failure);
  if (linesOf(exit.stdout).some((line) => list.id.exec(line)?.[1] === name))
    return usesFirst ? undefined : overrideFinding(name, [...definitions, ...settings], machine);
  return manualFinding(
    [{ what, expected: 'enabled', found: `ignored or disabled by ${manager}` }],
    `check ${list.configuration.join(' and ')}`,
  );
}

/** Compares the source and signature settings of the rule's file with those that dnf 5 uses. */
async function overrideFinding(
  name: string,
  configuration: readonly ConfigurationFile[],
  { ask, scratchDirectory }: MachineView,
): Promise<Finding | undefined> {
  if (!configuration.some(({ path }) => OVERRIDES.some((each) => path.startsWith(each))))
    return undefined;
  const text = configuration.find(({ path }) => path.endsWith(`/${name}.repo`))?.text ?? '';
  const words = ['sh', '-c', DNF, scratchDirectory, `--dump-repo-config=${name}`];
  const exit = await ask(words, { ...inputsOf(configuration), isPrivileged: true });
  if (exit.is === 'failed' || exit.code !== 0)
    return unverifiedFinding(`the settings of repository ${name}`, failureOf(exit));
  const differences = ['baseurl', 'metalink', 'mirrorlist', 'gpgcheck', 'gpgkey'].flatMap((key) => {
    const setting = new RegExp(`^${key} ?= ?(.+)$`, 'm');
    const [expected = 'none', found = 'none'] = [text, exit.stdout].map(
      (each) => setting.exec(each)?.[1],
    );
    // dnf expands variables such as $basearch.
    const parts = expected.split(/\$\{[^}]*\}|\$\w+/).map((part) => part.replace(/\W/g, '\\$&'));
    const isSame = new RegExp(`^${parts.join('.*')}$`).test(found);
    const what = `${key} of repository ${name}`;
    // A URL may contain a password.
    return isSame ? [] : [{ what, expected: 'as the rule sets it', found: 'overridden' }];
  });
  return deferredFinding(differences, `remove the override from ${OVERRIDES.join(' or ')}`);
}
