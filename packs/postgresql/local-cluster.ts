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

/** The server's settings according to its files, which include those of ALTER SYSTEM. */
export function fileSettings(host: Host, { directory }: LocalCluster): ReadonlyMap<string, string> {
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
  const options = host.tryText(`${directory}/postmaster.opts`) ?? '';
  read(/config[_-]file=([^"]+)/.exec(options)?.[1] ?? `${directory}/postgresql.conf`);
  read(`${directory}/postgresql.auto.conf`);
  return settings;
}

function includedFiles(host: Host, directive: string, path: string): string[] {
  if (directive !== 'include_dir') return [path];
  const names = host.list(path).filter((name) => /^[^.].*\.conf$/.test(name));
  return names.toSorted().map((name) => `${path}/${name}`);
}

/** Whether a commit waits for a synchronous standby although none is connected. */
export function awaitsStandby(host: Host, { pid }: LocalCluster): boolean {
  const titles = (host.tryText(`/proc/${pid}/task/${pid}/children`) ?? '')
    .split(' ')
    .map((child) => host.tryText(`/proc/${child}/cmdline`) ?? '');
  const isWaiting = (title: string): boolean => / waiting for [\dA-F]+\/[\dA-F]+/.test(title);
  return (
    titles.some(isWaiting) && !titles.some((title) => / wal ?sender .* streaming /.test(title))
  );
}
