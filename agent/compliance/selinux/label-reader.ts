import { randomUUID } from 'node:crypto';
import { posix } from 'node:path';
import { AppError } from '@/common/base/errors';
import type { FileReader } from '../files/file-reader';
import { holderOf, readMounts } from '../files/mounts';
import { type AskProgram, failureOf } from '../inspection/program-answers';

/** The type in a path's SELinux label, such as `etc_t`. `restorecon` also compares only this part. */
export interface Label {
  readonly found: string;
  /** `undefined` if the policy assigns no type to the path, or accepts the one that it has. */
  readonly expected: string | undefined;
}

/**
 * The labels of existing paths. Those on a file system without labels, such as NFS, are omitted.
 * @throws {AppError} INVALID if a program fails
 */
export type LabelReader = (paths: readonly string[]) => Promise<ReadonlyMap<string, Label>>;

export interface LabelReaderDeps {
  /** The file system root; a temporary directory in tests. */
  readonly root: string;
  readonly files: Pick<FileReader, 'facts' | 'text' | 'version'>;
  readonly ask: AskProgram;
}

/** Keeps a command line and its output within their limits. */
const PATHS_PER_CALL = 200;
const ASK_MS = 30_000;
/** The policy gives this type to the paths that it does not know. */
const UNKNOWN_PATH_TYPE = 'default_t';

/**
 * Asks `matchpathcon` and `stat`. `restorecon` would do nothing in the agent's sandbox, where the
 * read-only /sys makes it assume that SELinux is disabled.
 */
export function createLabelReader({ root, files, ask }: LabelReaderDeps): LabelReader {
  async function typesOf(
    program: readonly string[],
    paths: readonly string[],
    policy: Policy,
  ): Promise<(string | undefined)[]> {
    const versions = await Promise.all(paths.map((path) => files.version(path)));
    const isSettled = versions.every((version) => version !== undefined);
    const reuse = isSettled && { inputs: [policy.version, ...versions].join(), isLasting: true };
    const exit = await ask([...program, '--', ...paths], { timeoutMs: ASK_MS, ...reuse });
    const lines = exit.is === 'ended' && exit.code === 0 ? exit.stdout.trimEnd().split('\n') : [];
    if (lines.length === paths.length) return lines.map((line) => line.split(':')[2]);
    throw new AppError('INVALID', `${program[0]} failed: ${failureOf(exit)}`);
  }

  return async (paths) => {
    const policy = await readPolicy(files);
    const labelled = await labelledPaths(paths, { root, files });
    const labels = new Map<string, Label>();
    for (let start = 0; start < labelled.length; start += PATHS_PER_CALL) {
      const some = labelled.slice(start, start + PATHS_PER_CALL);
      const assigned = await typesOf(['matchpathcon', '-n'], some, policy);
      const actual = await typesOf(['stat', '-c', '%C'], some, policy);
      for (const [at, path] of some.entries()) {
        const found = actual[at] ?? 'unlabeled_t';
        const isOpen = assigned[at] === UNKNOWN_PATH_TYPE || policy.customizable.includes(found);
        labels.set(path, { found, expected: isOpen ? undefined : assigned[at] });
      }
    }
    return labels;
  };
}

interface Policy {
  /** Changes with the policy's file contexts. */
  readonly version: string;
  /** The types that an administrator may give to any path. */
  readonly customizable: readonly string[];
}

async function readPolicy(files: LabelReaderDeps['files']): Promise<Policy> {
  const config = (await files.text('/etc/selinux/config').catch(() => undefined)) ?? '';
  const name = /^\s*SELINUXTYPE=\s*"?([\w.-]+)/m.exec(config)?.[1] ?? 'targeted';
  const contexts = `/etc/selinux/${name}/contexts`;
  const types = await files.text(`${contexts}/customizable_types`).catch(() => undefined);
  // semanage replaces the files of this directory by renaming them.
  const version = await files.version(`${contexts}/files`);
  return { version: version ?? randomUUID(), customizable: types?.split(/\s+/) ?? [] };
}

async function labelledPaths(
  paths: readonly string[],
  { root, files }: Pick<LabelReaderDeps, 'root' | 'files'>,
): Promise<string[]> {
  const mounts = await readMounts(posix.join(root, 'proc/self'));
  const labelled: string[] = [];
  for (const path of paths) {
    // The reader follows no symlink, so a path that it finds is the one that the policy names.
    const exists = path === '/' || (await files.facts(path).catch(() => undefined));
    if (exists && holderOf(path, mounts)?.hasLabels) labelled.push(path);
  }
  return labelled;
}
