import { posix } from 'node:path';
import type { Host } from '@/agent/collectors/host';

/** A server that runs on this host. */
export interface LocalCluster {
  readonly port: string;
  readonly pid: string;
  readonly directory: string;
}

const SETTING = /^[ \t]*([\w.]+)[ \t]*=?[ \t]*(?:'((?:''|\\.|[^'\n])*)'|([^\s#]+))/gm;

/** The lock file beside each socket starts with the server's PID and data directory. */
export function localClusters(host: Host, socketDirectory: string): LocalCluster[] {
  return host.list(socketDirectory).flatMap((name) => {
    const port = /^\.s\.PGSQL\.(\d+)\.lock$/.exec(name)?.[1];
    if (port === undefined) return [];
    const [pid = '', directory = ''] =
      host.tryText(`${socketDirectory}/${name}`)?.split('\n') ?? [];
    const isRunning = /^\d+$/.test(pid) && /^post/.test(host.tryText(`/proc/${pid}/comm`) ?? '');
    return isRunning ? { port, pid, directory } : [];
  });
}

export function configFileOf(host: Host, { directory }: LocalCluster): string {
  const options = host.tryText(`${directory}/postmaster.opts`) ?? '';
  return /config[_-]file=([^"]+)/.exec(options)?.[1] ?? `${directory}/postgresql.conf`;
}

/** The settings of these files and their includes. Later ones take precedence. */
export function fileSettings(host: Host, files: readonly string[]): ReadonlyMap<string, string> {
  const settings = new Map<string, string>();
  const seen = new Set<string>();
  const read = (path: string): void => {
    if (seen.has(path)) return;
    seen.add(path);
    for (const [, key = '', quoted, bare] of (host.tryText(path) ?? '').matchAll(SETTING)) {
      const [name, value] = [key.toLowerCase(), quoted ?? bare ?? ''];
      settings.set(name, value);
      if (!name.startsWith('include')) continue;
      for (const file of includedFiles(host, name, posix.resolve(path, '..', value))) read(file);
    }
  };
  for (const file of files) read(file);
  return settings;
}

function includedFiles(host: Host, directive: string, path: string): string[] {
  if (directive !== 'include_dir') return [path];
  const names = host.list(path).filter((name) => /^[^.].*\.conf$/.test(name));
  return names.toSorted().map((name) => `${path}/${name}`);
}

export interface ServerProcess {
  readonly pid: string;
  /** Without the names of the program and the cluster. */
  readonly title: string;
}

export function serverProcesses(host: Host, cluster: LocalCluster): ServerProcess[] {
  const children = host.tryText(`/proc/${cluster.pid}/task/${cluster.pid}/children`) ?? '';
  return (children.match(/\d+/g) ?? []).flatMap((pid) => {
    const line = host.tryText(`/proc/${pid}/cmdline`)?.split('\0', 1)[0] ?? '';
    const title = /^postgres: (?:[^:]+: )?(.+)/.exec(line.trimEnd())?.[1];
    return title === undefined ? [] : { pid, title };
  });
}

/** Whether a commit waits for a synchronous standby although none is connected. */
export function awaitsStandby(processes: readonly ServerProcess[]): boolean {
  const titles = processes.map(({ title }) => title);
  const isWaiting = (title: string): boolean => / waiting for [\dA-F]+\/[\dA-F]+/.test(title);
  return (
    titles.some(isWaiting) && !titles.some((title) => /^wal ?sender .* streaming /.test(title))
  );
}
