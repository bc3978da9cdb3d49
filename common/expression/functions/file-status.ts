import { defineFunction } from '../define-function';
import { fromJson } from '../json';
import { Missing } from '../values';

const path = {
  name: 'path',
  kind: 'text',
  help: 'The path. Symbolic links are followed.',
} as const;

const ENTRIES_MAX = 10_000;

const unreadable = (file: string): Missing => new Missing(`${file} cannot be read`);

export const FILE_STATUS_FUNCTIONS = [
  defineFunction({
    name: 'filesize',
    group: 'filesystem',
    summary: 'The size of a file in bytes.',
    parameters: [path],
    returns: 'an integer; missing if the file does not exist',
    examples: [["filesize('/etc/hostname')", '6']],
    needs: 'host',
    ask: async (given, host, { signal }) =>
      (await host.fileStatus(given.path, signal))?.size ?? unreadable(given.path),
  }),
  defineFunction({
    name: 'filestat',
    group: 'filesystem',
    summary: 'The metadata of a file or directory.',
    parameters: [path],
    returns:
      'a dict with type, size, uid, gid, mode (a string such as 0644) and mtime (Unix seconds); missing if the path does not exist',
    examples: [["filestat('/etc/hostname')['type']", "'file'"]],
    needs: 'host',
    async ask(given, host, { signal }) {
      const status = await host.fileStatus(given.path, signal);
      if (status === undefined) return unreadable(given.path);
      return fromJson({ ...status, mode: status.mode.toString(8).padStart(4, '0') });
    },
  }),
  defineFunction({
    name: 'isexecutable',
    group: 'filesystem',
    summary: 'Whether a path is a file with a Unix execute permission.',
    parameters: [path],
    returns: 'True or False',
    examples: [["isexecutable('/etc/hostname')", 'False']],
    needs: 'host',
    async ask(given, host, { signal }) {
      const status = await host.fileStatus(given.path, signal);
      return status?.type === 'file' && (status.mode & 0o111) !== 0;
    },
  }),
  defineFunction({
    name: 'isnewerthan',
    group: 'filesystem',
    summary: 'Whether a file was modified after another.',
    parameters: [path, { name: 'other', kind: 'text', help: 'The path to compare with.' }],
    returns: 'True or False; missing if either does not exist',
    examples: [["isnewerthan('/etc/hostname', '/etc/passwd')", 'False']],
    needs: 'host',
    async ask(given, host, { signal }) {
      const own = await host.fileStatus(given.path, signal);
      if (own === undefined) return unreadable(given.path);
      const other = await host.fileStatus(given.other, signal);
      return other === undefined ? unreadable(given.other) : own.mtime > other.mtime;
    },
  }),
  defineFunction({
    name: 'lsdir',
    group: 'filesystem',
    summary: 'Lists the names in a directory, including hidden ones.',
    parameters: [path],
    returns: `a sorted list; missing if the directory cannot be read or has more than ${ENTRIES_MAX} entries`,
    examples: [["'hostname' in lsdir('/etc')", 'True']],
    needs: 'host',
    async ask(given, host, { signal }) {
      const names = await host.listDirectory(given.path, ENTRIES_MAX + 1, signal);
      if (names === undefined) return unreadable(given.path);
      if (names.length <= ENTRIES_MAX) return names.sort();
      return new Missing(`${given.path} has more than ${ENTRIES_MAX} entries`);
    },
  }),
];
