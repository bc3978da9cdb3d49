import type { FileHandle } from 'node:fs/promises';
import { AppError } from '@/common/base/errors';
import { PrivateFileError } from '@/common/expression/errors';
import { type FileReader, hashWhole, readWhole } from '../files/file-reader';
import { openSource } from '../files/open-source';
import { isPrivatePath } from '../planning/is-private';
import type { MachineView } from './machine-view';

interface PublicView extends MachineView {
  readonly refuse: (what: string) => never;
}

/** These report what any user may see. Another program could read a private file as root. */
const PUBLIC_QUERIES: readonly (readonly string[])[] = [
  ['ls', '-ldn'],
  ['getfacl'],
  ['stat'],
  ['getent', 'passwd'],
  ['getent', 'group'],
  ['systemctl', 'show'],
  ['ip', '-6', 'route', 'show'],
];
const OTHERS_READ = 0o004;
/** All of the largest text that a rule can read. */
const SEARCHED_BYTES = 4 * 1_024 ** 2;

/**
 * The host without its private content: files and directories that are not world-readable or that
 * the file guard refuses, and the answers of most programs and of other hosts. Metadata stays
 * visible, as it is to a deployed check.
 * @param onRefused receives what was refused, because a rule type may catch the error
 */
export function publicView(machine: MachineView, onRefused: (what: string) => void): PublicView {
  const refuse = (what: string): never => {
    onRefused(what);
    throw new AppError('FORBIDDEN', `this preview may not ${what}`);
  };
  return {
    ...machine,
    accounts: () => machine.accounts(),
    packages: () => machine.packages(),
    files: publicFiles(machine, (path) => refuse(`read ${path}, which is private`)),
    async ask(words, options) {
      if (PUBLIC_QUERIES.some((query) => query.every((word, at) => word === words[at])))
        return machine.ask(words, options);
      onRefused('run a program that can read private files');
      return { is: 'failed', reason: 'this preview may not run it' };
    },
    remote: { ask: async () => refuse('contact another host') },
    firewallChain: async () => refuse('read the firewall'),
    refuse,
  };
}

function publicFiles(
  { files, root, fileGuard }: MachineView,
  refuse: (path: string) => never,
): FileReader {
  async function read<Found>(
    path: string,
    use: (file: FileHandle) => Promise<Found>,
  ): Promise<Found | undefined> {
    if ((await files.facts(path)) === undefined) return undefined;
    if (await isPrivatePath(path, files)) refuse(path);
    await using file = await openSource(root, path);
    // The file may have been replaced since its mode was read.
    if (((await file.stat()).mode & OTHERS_READ) === 0) refuse(path);
    await fileGuard?.(file, path, SEARCHED_BYTES).catch((error: unknown) => {
      if (error instanceof PrivateFileError) refuse(path);
      throw error;
    });
    return await use(file);
  }
  async function requirePublic(path: string): Promise<void> {
    if ((await files.facts(path)) && (await isPrivatePath(path, files))) refuse(path);
  }
  return {
    facts: files.facts,
    version: files.version,
    text: (path) => read(path, (file) => readWhole(file, path)),
    hash: (path, algorithm) => read(path, (file) => hashWhole(file, path, algorithm)),
    async names(path) {
      if (path !== '' && path !== '/') await requirePublic(path);
      return files.names(path);
    },
    async link(path) {
      const target = await files.link(path);
      if (target !== undefined) await requirePublic(path);
      return target;
    },
  };
}
