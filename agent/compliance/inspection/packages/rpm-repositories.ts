import { AppError } from '@/common/base/errors';
import {
  type Finding,
  manualFinding,
  RejectedConfiguration,
} from '../../definitions/define-rule-type';
import { inputsOf, readConfiguration } from '../configuration-files';
import type { MachineView } from '../machine-view';
import { failureOf } from '../program-answers';
import { linesOf } from '../text-finding';

interface RepositoryList {
  /** Lists the enabled repositories, without the network, a lock or a log entry. */
  readonly words: readonly string[];
  /** Captures the ID in a line of the list. */
  readonly id: RegExp;
  readonly configuration: readonly string[];
}

const DNF = `logs=$(mktemp -d) || exit 2
trap 'rm -rf "$logs"' EXIT
dnf --quiet --cacheonly --setopt=plugins=0 --setopt=logdir="$logs" repolist --enabled`;

const LISTS: Readonly<Record<string, RepositoryList>> = {
  dnf: {
    words: ['sh', '-c', DNF],
    id: /^(\S+)/,
    configuration: ['/etc/dnf/dnf.conf', '/etc/dnf/repos.override.d/'],
  },
  zypper: {
    words: ['env', 'ZYPP_READONLY_HACK=1', 'ZYPP_LOGFILE=/dev/null', 'zypper', '--xmlout', 'repos'],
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
  const exit = await machine.ask(list.words, { ...cache, isPrivileged: true });
  // zypper reports its errors as XML.
  const message =
    exit.is === 'ended' &&
    /<message type="error">([^<]+)/.exec(exit.stdout)?.[1]?.trim().replaceAll('\n', ' ');
  const failure = `${manager} cannot list its repositories: ${message || failureOf(exit)}`;
  if (exit.is === 'failed') throw new AppError('INVALID', failure);
  if (![0, ZYPPER_NO_REPOSITORIES].includes(exit.code)) throw new RejectedConfiguration(failure);
  if (linesOf(exit.stdout).some((line) => list.id.exec(line)?.[1] === name)) return undefined;
  return manualFinding(
    [{ what, expected: 'enabled', found: `ignored or disabled by ${manager}` }],
    `check ${list.configuration.join(' and ')}`,
  );
}
