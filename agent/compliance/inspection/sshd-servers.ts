import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { SSHD_CONFIG } from '@/agent/collectors/service/sshd-config';
import {
  findSshdServers,
  type SshdHost,
  type SshdServer,
} from '@/agent/collectors/service/sshd-effective';
import { AppError } from '@/common/base/errors';
import { readLinked, resolveLinks } from '../files/read-linked';
import type { MachineView } from './machine-view';

export interface SshdServers {
  readonly host: SshdHost;
  /** The listener that reads /etc/ssh/sshd_config, or else the server that the service starts. */
  readonly main: SshdServer;
  /** All other listeners. */
  readonly others: readonly SshdServer[];
}

/** Rules that are inspected together share one listing of /proc, and so one scan. */
const scans = new WeakMap<readonly string[], readonly string[]>();

/** @throws {AppError} INVALID for an unreadable file or an include loop */
export async function readSshdServers(machine: MachineView): Promise<SshdServers> {
  const host = sshdHostOf(machine);
  const found = await findSshdServers(host);
  const main =
    found.find(({ configPath, pid }) => configPath === SSHD_CONFIG || pid === undefined) ??
    (await findSshdServers({ ...host, pids: async () => [] }))[0];
  const incomplete = [main, ...found].find((server) => !server?.config.isComplete);
  if (main === undefined || incomplete !== undefined) {
    const message = `${incomplete?.configPath} includes too many files; check for an Include loop`;
    throw new AppError('INVALID', message);
  }
  const running = found.find(({ inputs }) => inputs === main.inputs) ?? main;
  return { host, main: running, others: found.filter((server) => server !== running) };
}

function sshdHostOf({ files, root, ask }: MachineView): SshdHost {
  /** Resolves links in parent directories only if the plain path fails, which is rare. */
  const linked = <Found>(path: string, read: (path: string) => Promise<Found>): Promise<Found> =>
    read(path).catch(async (error: unknown) => {
      const resolved = await resolveLinks(path, files);
      if (resolved.path === path) throw error;
      return read(resolved.path);
    });
  return {
    read: (path) =>
      path.startsWith('/proc/')
        ? Promise.resolve({ path, text: processText(root, path) })
        : linked(path, (each) => readLinked(each, files)),
    names: (path) =>
      files.names(path).catch(async () => {
        const resolved = await resolveLinks(path, files);
        return resolved.kind === 'directory' ? files.names(resolved.path) : [];
      }),
    exists: async (path) => (await linked(path, files.facts).catch(() => undefined)) !== undefined,
    link: (path) => files.link(path).catch(() => undefined),
    async pids() {
      const names = await files.names('/proc');
      const isSshd = (pid: string): boolean =>
        /^\d+$/.test(pid) && processText(root, `/proc/${pid}/comm`) === 'sshd\n';
      const pids = scans.get(names) ?? names.filter(isSshd);
      scans.set(names, pids);
      return pids;
    },
    run: ask,
  };
}

/** Read directly, because no disk is involved and a host may have thousands of processes. */
export function processText(root: string, path: string): string {
  try {
    return readFileSync(posix.join(root, path), 'utf8');
  } catch {
    // The process has exited.
    return '';
  }
}
