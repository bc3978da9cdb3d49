import { truncationOf } from '@/agent/collectors/service/program-output';
import {
  COMPLIANT,
  deferredFinding,
  type Finding,
  unverifiedFinding,
} from '../definitions/define-rule-type';
import type { MachineView } from './machine-view';
import { failureOf } from './program-answers';

const REPORTED_FILES_MAX = 20;

/**
 * Runs git status from a temporary repository that borrows only the checkout's index and objects.
 * git therefore reads none of the configuration that could name a hook, filter, fsmonitor or remote,
 * and writes nothing. Files that need a filter cannot be compared without it.
 */
const STATUS = `cd "$1" && own=$(mktemp -d) || exit 1
trap 'rm -rf "$own"' EXIT
mkdir "$own/refs" && echo "$2" >"$own/HEAD" || exit 1
for shared in .git/sharedindex.*; do [ ! -f "$shared" ] || cp "$shared" "$own"; done
export HOME="$own" XDG_CONFIG_HOME="$own" GIT_CONFIG_NOSYSTEM=1 GIT_OPTIONAL_LOCKS=0 \\
  GIT_DIR="$own" GIT_WORK_TREE="$PWD" GIT_INDEX_FILE="$PWD/.git/index" GIT_OBJECT_DIRECTORY="$PWD/.git/objects"
crlf=$(git config --file .git/config core.autocrlf) || crlf=false
git -c core.autocrlf="$crlf" -c core.fileMode=false -c core.checkStat=minimal -c core.trustctime=false \\
  -c status.renames=false status --porcelain -z --untracked-files=no --ignore-submodules=all -- ':(attr:!filter)'`;

/** The tracked files that differ from the checked-out commit, and that no other rule manages. */
export async function editsFinding(
  directory: string,
  commit: string,
  { ask, root, isManaged }: MachineView,
): Promise<Finding> {
  const what = `the files in ${directory}`;
  const real = root === '/' ? directory : `${root}${directory}`;
  const exit = await ask(['sh', '-c', STATUS, 'sh', real, commit]);
  if (exit.is === 'failed' || exit.code !== 0) return unverifiedFinding(what, failureOf(exit));
  const edits: { readonly path: string; readonly status: string }[] = [];
  for (const entry of exit.stdout.split('\0').slice(0, -1)) {
    const path = `${directory.replace(/\/$/, '')}/${entry.slice(3)}`;
    if (!(await isManaged?.(path))) edits.push({ path, status: entry.slice(0, 2) });
    if (edits.length === REPORTED_FILES_MAX) break;
  }
  const truncation = truncationOf(exit.stdout);
  if (edits.length === 0) return truncation ? unverifiedFinding(what, truncation) : COMPLIANT;
  return deferredFinding(
    edits.map(({ path, status }) => ({
      what: path,
      expected: 'as committed',
      found: status.includes('D') ? 'deleted' : 'modified',
    })),
    'local edits are never discarded; restore the files with git, or manage them with a rule',
  );
}
