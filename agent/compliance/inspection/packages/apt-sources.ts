import type { PluginExit } from '@/agent/platform/plugin-process';
import { AppError } from '@/common/base/errors';
import {
  COMPLIANT,
  type Finding,
  manualFinding,
  RejectedConfiguration,
} from '../../definitions/define-rule-type';
import { inputsOf, readConfiguration } from '../configuration-files';
import type { MachineView } from '../machine-view';
import { failureOf } from '../program-answers';
import { absentFinding, linesOf } from '../text-finding';
import type { Repository } from './package-managers';

const PARTS = '/etc/apt/sources.list.d';
const CONFIGURATION = [
  '/etc/apt/sources.list',
  `${PARTS}/`,
  '/etc/apt/apt.conf',
  '/etc/apt/apt.conf.d/',
];
const APT_ERROR = 100;

/** Reads only the sources: no package lists, no cache and no lock. */
const LIST = [
  ...['apt-get', 'indextargets', '--no-release-info'],
  ...['-o', 'Dir::Cache::pkgcache=', '-o', 'Dir::Cache::srcpkgcache='],
  ...['-o', 'Dir::State::status=/dev/null', '-o', 'Dir::State::lists=/nonexistent'],
  ...['--format', '$(SOURCESENTRY)\t$(REPO_URI)\t$(RELEASE)\t$(COMPONENT)', 'Created-By: Packages'],
];

/** Runs a command on a copy of sources.list.d in which the file $1 has the content $2. The copy is below $0. */
const STAGED = `copy=$(mktemp -d -p "$0" opsbro-apt.XXXXXXXX) || exit 1
trap 'rm -f "$copy"/*; rmdir "$copy"' EXIT
for file in ${PARTS}/*; do [ ! -e "$file" ] || ln -sT "$file" "$copy/\${file##*/}"; done
rm -f "$copy/$1" && printf %s "$2" >"$copy/$1" && shift 2 || exit 1
"$@" -o Dir::Etc::sourceparts="$copy"`;

interface Source {
  readonly file: string;
  readonly location: string;
  readonly suite: string;
  readonly component: string;
}

/**
 * Lets apt read its sources as they will be after the rule's changes.
 * @param files the drift of the rule's own files
 * @returns what to report and change instead; `undefined` if apt agrees
 */
export async function aptObjection(
  wanted: Repository,
  files: Finding,
  machine: MachineView,
): Promise<Finding | undefined> {
  const path = `${PARTS}/${wanted.name}.sources`;
  const cache = inputsOf(await readConfiguration(CONFIGURATION, machine.files));
  const list = (content?: string): Promise<PluginExit> =>
    machine.ask(
      content === undefined
        ? LIST
        : [
            'sh',
            '-c',
            STAGED,
            machine.scratchDirectory,
            `${wanted.name}.sources`,
            content,
            ...LIST,
          ],
      cache,
    );
  const write = files.changes.find((change) => change.is === 'file' && change.path === path);
  const staged = write?.is === 'file' ? write.content : undefined;
  const exit = await list(staged);
  if (exit.is === 'ended' && exit.code === APT_ERROR)
    return conflictFinding(wanted, { rejected: exit, without: await list(''), staged }, machine);
  // apt is asked again after the changes.
  if (files.changes.length > 0) return undefined;
  if (exit.is === 'failed' || exit.code !== 0)
    throw new AppError('INVALID', `apt cannot list its sources: ${errorOf(exit)}`);
  const sources = sourcesOf(exit).filter((each) => each.file === path || isSame(each, wanted));
  const components = wanted.suite.endsWith('/') ? [] : (wanted.components.match(/\S+/g) ?? []);
  const isListed = (name: string): boolean => sources.some(({ component }) => component === name);
  if (sources.length > 0 && components.every(isListed)) return undefined;
  return manualFinding(
    [{ what: `repository ${wanted.name}`, expected: 'a source of apt', found: 'ignored by apt' }],
    `apt takes no packages from ${path}; check Dir::Etc and Acquire::IndexTargets in "apt-config dump"`,
  );
}

interface Rejection {
  readonly rejected: PluginExit;
  /** apt's answer without the rule's file. */
  readonly without: PluginExit;
  /** The rule's file, if it is not written yet. */
  readonly staged: string | undefined;
}

async function conflictFinding(
  wanted: Repository,
  { rejected, without, staged }: Rejection,
  machine: MachineView,
): Promise<Finding> {
  const error = errorOf(rejected);
  const other = sourcesOf(without).find((each) => isSame(each, wanted))?.file;
  if (other === undefined && staged === undefined)
    throw new RejectedConfiguration(`apt cannot read its sources: ${error}`);
  const what = `repository ${wanted.name}`;
  if (other === undefined)
    return manualFinding(
      [{ what, expected: 'sources that apt can read', found: error }],
      'correct the rule or the source that apt names',
    );
  // If the rule's file already breaks apt, removing it leaves the repository listed.
  const { changes } =
    staged === undefined
      ? await absentFinding(`${PARTS}/${wanted.name}.sources`, machine)
      : COMPLIANT;
  return {
    differences: [
      { what, expected: "listed with the rule's key", found: `other options in ${other}` },
    ],
    changes,
    remark: `remove the repository from ${other}, because apt rejects the two entries together: ${error}`,
  };
}

function sourcesOf(exit: PluginExit): Source[] {
  if (exit.is === 'failed' || exit.code !== 0) return [];
  return linesOf(withRealPaths(exit.stdout)).map((line) => {
    const [entry = '', url = '', suite = '', component = ''] = line.split('\t');
    return { file: entry.replace(/:\d+$/, ''), location: locationOf(url), suite, component };
  });
}

function isSame({ location, suite }: Source, wanted: Repository): boolean {
  return location === locationOf(wanted.url) && suite === wanted.suite;
}

/** apt identifies a repository without its scheme and credentials. */
function locationOf(url: string): string {
  return url.replace(/^[\w+]+:\/*(?:[^/]*@)?|\/+$/g, '');
}

/** Omits credentials, and the inline keys that apt quotes. */
function errorOf(exit: PluginExit): string {
  if (exit.is === 'failed') return exit.reason;
  const stderr = /^E: (.*)/m.exec(exit.stderr)?.[1] ?? exit.stderr;
  return withRealPaths(failureOf({ ...exit, stderr: stderr.replace(/\/\/[^/\s]*@/g, '//') }))
    .replace(/(regarding source \S+ \S+):.*/, '$1')
    .trim();
}

function withRealPaths(text: string): string {
  return text.replace(/\/\S*opsbro-apt\.\w{8}/g, PARTS);
}
