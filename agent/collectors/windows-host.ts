import os from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { askHelper, helperRows } from '@/agent/platform/windows/helper';
import { type Host, HostFileError, type PortableMachine } from './host';
import { cpuTimes, percentSince } from './portable-machine';

const HELPER_MS_MAX = 4_000;
const FIRST_SAMPLE_MS = 200;

/**
 * Adapts a host to Windows. Unix paths do not exist there: `/etc/x` would resolve to `C:\etc\x`,
 * which any user can create.
 */
export function windowsHost(host: Host): Host {
  const unlessUnix =
    <Value>(read: (path: string) => Value, absent: (path: string) => Value) =>
    (path: string): Value =>
      path.startsWith('/') ? absent(path) : read(path);
  const missing = (path: string): never => {
    throw new HostFileError(path, { cause: { code: 'ENOENT' } });
  };
  const nothing = (): undefined => undefined;
  return {
    ...host,
    readText: unlessUnix(host.readText, missing),
    stream: unlessUnix(host.stream, missing),
    tryText: unlessUnix(host.tryText, nothing),
    readLink: unlessUnix(host.readLink, nothing),
    modifiedMs: unlessUnix(host.modifiedMs, nothing),
    sizeBytes: unlessUnix(host.sizeBytes, nothing),
    list: unlessUnix(host.list, () => []),
    exists: unlessUnix(host.exists, () => false),
    portable: windowsMachine(host),
  };
}

function windowsMachine(host: Host): PortableMachine {
  let last = cpuTimes();
  const rows = async (verb: string): Promise<string[][]> => {
    const limits = { timeoutMs: HELPER_MS_MAX, signal: new AbortController().signal };
    return helperRows(await askHelper((words) => host.run(words, limits), verb));
  };
  return {
    async cpuPercent() {
      if (percentSince(last, cpuTimes()) === undefined) await sleep(FIRST_SAMPLE_MS);
      const before = last;
      last = cpuTimes();
      const share = percentSince(before, last);
      if (share === undefined) throw new Error('the CPU counters did not advance');
      return share;
    },
    cpuModel: async () => os.cpus()[0]?.model.trim() ?? host.arch,
    cpuCount: () => os.cpus().length,
    uptimeSeconds: () => os.uptime(),
    async memoryBytes() {
      const [total, free] = [os.totalmem(), os.freemem()];
      return { total, free, used: total - free };
    },
    loadAverage: async () => undefined,
    disks: async () =>
      (await rows('disks')).map(([mount = '', total, used]) => ({
        mount,
        totalBytes: Number(total),
        usedBytes: Number(used),
      })),
    interfaces: async () =>
      (await rows('interfaces')).map(([name = '', received, sent, hardware]) => ({
        name,
        receivedBytes: Number(received),
        sentBytes: Number(sent),
        isHardware: hardware === '1',
      })),
  };
}
