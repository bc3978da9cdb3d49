import { posix } from 'node:path';
import { z } from 'zod';
import { pathClaims, pathObject, valueClaims } from '../definitions/claims';
import { defineRuleType, type Finding, withGoal } from '../definitions/define-rule-type';
import { column, path } from '../definitions/parameter-schemas';
import type { FileReader } from '../files/file-reader';
import { editsFinding } from '../inspection/checkout-edits';
import { remoteCommit } from '../inspection/git-remote';
import type { MachineView } from '../inspection/machine-view';
import { unansweredFinding } from '../inspection/remote-lookups';
import { type Change, TARGET } from '../planning/change';

const COMMAND_MS = 600_000;
/** Programs inside the checkout must not run as root. */
const NO_HOOKS = ['-c', 'core.hooksPath=/dev/null', '-c', 'core.fsmonitor=false'];
const COMMIT = /^[0-9a-f]{40}$/;

/** See git-check-ref-format(1). */
const refName = z
  .string('expected a name in quotes: YAML reads an unquoted 1.20 as 1.2')
  .max(255)
  .regex(
    /^(?![-/.]|refs\/|.*(?:\.\.|\/[/.]|@\{|[/.]$))[^\s~^:?*[\\\0]+$/,
    'expected a name such as v1.2.0 or main',
  )
  .optional();

export const gitCheckout = defineRuleType({
  name: 'git-checkout',
  summary: 'Checks out a Git commit, tag or branch. Local edits are reported, but never discarded.',
  proof:
    'HEAD is the commit, or the one that git ls-remote gave for the tag or branch within the last minute, and git status, which relies on sizes and modification times, finds no edited or deleted tracked file except those that another rule manages. Not examined are untracked files, modes, submodules, the remote URL, files with a filter such as Git LFS, and files marked assume-unchanged or skip-worktree.',
  parameters: z
    .strictObject({
      directory: path.describe('Checkout directory. The parent must exist.'),
      url: column
        .regex(/^(?:https:\/\/|ssh:\/\/|file:\/\/|git@|\/)/, 'expected https, ssh, git@… or a path')
        .describe('Source URL.'),
      commit: z
        .string()
        .regex(COMMIT, 'expected a 40-digit commit hash; for a name, use tag or branch')
        .optional()
        .describe('Full commit hash. Set one of commit, tag and branch.'),
      tag: refName.describe('Tag of the remote repository.'),
      branch: refName.describe(
        'Branch of the remote repository. Each host follows it by itself, without waves.',
      ),
    })
    .refine(({ commit, tag, branch }) => [commit, tag, branch].filter(Boolean).length === 1, {
      path: ['commit'],
      error: 'expected exactly one of commit, tag and branch',
    }),
  reserves: ({ directory }) => directory,
  manages: ({ directory, commit, ...names }) => [
    ...pathClaims(directory, { type: 'directory' }),
    ...valueClaims(pathObject(directory), { commit: commit ?? refOf(names) }),
  ],
  async inspect({ directory, url, commit, ...names }, machine) {
    if (commit !== undefined) return commitFinding({ directory, url, commit }, machine);
    const ref = refOf(names);
    const answer = await remoteCommit(url, ref, machine);
    if (answer.is === 'answered')
      return withGoal(
        await commitFinding({ directory, url, commit: answer.value }, machine),
        answer.value,
      );
    // A preview can show a first clone without knowing the commit.
    if (answer.is === 'undeployed' && (await headOf(machine.files, directory)) === undefined)
      return commitFinding(
        { directory, url, commit: names.tag ?? `origin/${names.branch}` },
        machine,
      );
    return unansweredFinding(`the commit of ${ref}`, answer);
  },
});

function refOf({ tag, branch }: Partial<Record<'tag' | 'branch', string | undefined>>): string {
  return tag === undefined ? `refs/heads/${branch}` : `refs/tags/${tag}`;
}

async function commitFinding(
  { directory, url, commit }: Readonly<Record<'directory' | 'url' | 'commit', string>>,
  machine: MachineView,
): Promise<Finding> {
  const { files } = machine;
  machine.requireLabel?.(directory);
  const head = await headOf(files, directory);
  const found = head && (await commitOf(files, directory, head));
  if (found === commit) return editsFinding(directory, commit, machine);
  const isThere = (await files.facts(directory)) !== undefined;
  const differences = [
    { what: `commit in ${directory}`, expected: commit, found: found ?? 'no repository' },
  ];
  if (isThere && found === undefined && (await files.names(directory)).length > 0) {
    return { differences, changes: [], remark: 'the path exists and is not a repository' };
  }
  const git = (words: readonly string[]) => ['git', '-C', TARGET, ...NO_HOOKS, ...words];
  const where = { is: 'command', object: directory, target: directory } as const;
  // A hard link to a local repository would share its SELinux label.
  const fetch =
    found === undefined
      ? ['clone', '--quiet', '--no-checkout', '--no-hardlinks', '--', url, '.']
      : ['fetch', '--quiet', '--', url, commit];
  const probe = { is: 'checkout', name: directory } as const;
  const commands: Change[] = [
    { ...where, words: git(fetch), timeoutMs: COMMAND_MS },
    {
      ...where,
      words: git(['checkout', '--quiet', '--detach', commit]),
      timeoutMs: COMMAND_MS,
      // It keeps untracked files and refuses to overwrite local edits.
      ...(head !== undefined && { back: git(backTo(head)), probe }),
    },
  ];
  const make: Change = { is: 'directory', path: directory, rights: {} };
  return { differences, changes: isThere ? commands : [make, ...commands] };
}

const BRANCH = /^ref: refs\/heads\/([\w./-]+)$/;

function backTo(head: string): readonly string[] {
  const branch = BRANCH.exec(head)?.[1];
  return ['checkout', '--quiet', ...(branch === undefined ? ['--detach', head] : [branch])];
}

/** Reads git's files directly, because running git may write to its index. */
async function headOf(files: FileReader, directory: string): Promise<string | undefined> {
  return (await files.text(posix.join(directory, '.git/HEAD')))?.trim();
}

async function commitOf(files: FileReader, directory: string, head: string): Promise<string> {
  // A clone gets its HEAD before its files, and the change budget or a kill may intervene.
  const index = await files.facts(posix.join(directory, '.git/index'));
  if (index === undefined) return 'nothing checked out';
  const at = (name: string) => files.text(posix.join(directory, '.git', name));
  const branch = /^ref: (refs\/[\w./-]+)$/.exec(head)?.[1];
  if (branch === undefined) return head;
  const own = (await at(branch))?.trim();
  if (own !== undefined) return own;
  const packed = (await at('packed-refs')) ?? '';
  const line = packed.split('\n').find((each) => each.endsWith(` ${branch}`));
  return line?.split(' ', 1)[0] ?? 'a branch without a commit';
}
