import { createHash } from 'node:crypto';
import { constants } from 'node:fs';
import { lstat, readFile, rm, writeFile } from 'node:fs/promises';
import type { FilesChange } from '@/agent/compliance/planning/change';
import { directory } from '@/agent/compliance/rule-types/directory';
import { runProgram } from '../../agent/compliance/run-program';
import type { SmallMachine } from '../../agent/compliance/small-machine';
import { ATTACKER, FRESH, ITEM, OLD, SECRET, type Standing } from './race-ground';

/** A file operation performed by root. */
export interface Primitive {
  readonly standing: Standing;
  /**
   * Content of the outside file: what the change expects, unless a read must be able to identify
   * it.
   */
  readonly outside?: string;
  /** @returns the text that was read, if any */
  run(machine: SmallMachine): Promise<unknown>;
}

const path = ITEM;
const ofRoot = { uid: 0, gid: 0, mode: 0o600 };
const digits = createHash('sha256').update(OLD).digest('hex');
const hash = { algorithm: 'sha256', digits } as const;
const url = `data:,${encodeURIComponent(SECRET)}`;

function making(standing: Standing, change: FilesChange): Primitive {
  return { standing, run: ({ writer }) => writer.apply(change, FRESH) };
}

/** The type requires every kind of change. Archives are installed with these too. */
export const PRIMITIVES: Record<FilesChange['is'], Primitive> & Record<string, Primitive> = {
  file: making('file', { is: 'file', path, content: SECRET, was: OLD, rights: ofRoot }),
  'new file': making('nothing', { is: 'file', path, content: SECRET, was: null, rights: ofRoot }),
  download: making('file', { is: 'download', path, url, was: hash, rights: ofRoot }),
  rights: making('file', { is: 'rights', path, rights: { uid: ATTACKER, mode: 0o640 } }),
  owner: making('file', { is: 'rights', path, rights: { uid: 0, gid: 0 } }),
  directory: making('nothing', { is: 'directory', path, rights: { gid: 0, mode: 0o2775 } }),
  'rights of a directory': {
    standing: 'directory',
    run: (machine) => machine.mend(directory, { directory: path, group: '0', permissions: '2775' }),
  },
  link: making('link', { is: 'link', path, target: 'new', was: 'old' }),
  remove: making('file', { is: 'remove', path, was: { is: 'file', content: OLD } }),
  'remove a link': making('link', { is: 'remove', path, was: { is: 'link', target: 'old' } }),
  'remove a directory': making('directory', { is: 'remove', path, was: { is: 'directory' } }),
  'a program in a directory': {
    standing: 'directory',
    run: ({ writer }) => writer.within(path, (held) => runProgram(['chmod', '711', held])),
  },
  read: { standing: 'file', outside: SECRET, run: ({ view }) => view.files.text(path) },
  backup: {
    standing: 'file',
    outside: SECRET,
    async run(machine) {
      await rm(machine.at('/copy'), { force: true });
      await machine.writer.keep(path, machine.at('/copy'));
      return readFile(machine.at('/copy'), 'utf8');
    },
  },
};

/**
 * Control case that checks and then writes by path. The attacker must beat it for the test to be
 * valid.
 */
export const NAIVE: Primitive = {
  standing: 'file',
  async run(machine) {
    const [folder, file] = [await lstat(machine.at('/home/site')), await lstat(machine.at(path))];
    if (!folder.isDirectory() || !file.isFile() || file.nlink > 1) throw new Error('refused');
    await writeFile(machine.at(path), 'new\n', { flag: constants.O_WRONLY | constants.O_NONBLOCK });
  },
};
