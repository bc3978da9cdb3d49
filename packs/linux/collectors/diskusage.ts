import { defineOpenCollector } from '@/agent/collectors/define-collector';
import type { FileSystemSpace, Host, PortableMachine } from '@/agent/collectors/host';
import { each, fact, gauge, group, optional } from '@/agent/collectors/shape';
import { type Mount, parseMountinfo } from '../mounts/mount-table';
import { realMounts } from '../mounts/real-mounts';

interface Usage {
  readonly name?: string;
  readonly total?: number;
  readonly used?: number;
  readonly pct_used?: number;
  readonly total_bytes?: number;
  readonly used_bytes?: number;
  readonly available_bytes?: number;
  readonly files_pct_used?: number | undefined;
  readonly device?: string;
  readonly type?: string;
  readonly unreachable?: boolean;
}

/**
 * Sources: `/proc/self/mountinfo` and concurrent statfs(2) calls. An unresponsive mount is reported
 * as `unreachable` and does not delay the others.
 */
export default defineOpenCollector({
  name: 'diskusage',
  summary: 'Space and inode usage of mounted file systems, once per device.',
  intervalMs: 30_000,
  shape: each(
    'mount',
    group({
      total: optional(gauge('MB', 'Size in MiB.')),
      used: optional(gauge('MB', 'Used space, excluding reserved blocks.')),
      pct_used: optional(gauge('percent', 'Percentage used, as calculated by df.')),
      total_bytes: optional(gauge('bytes', 'Size.')),
      used_bytes: optional(gauge('bytes', 'Used space, excluding reserved blocks.')),
      available_bytes: optional(gauge('bytes', 'Space available to unprivileged users.')),
      files_pct_used: optional(gauge('percent', 'Inodes in use; absent where they have no limit.')),
      name: optional(fact('The mount point, if it differs from the lower-case key.')),
      device: optional(fact('Mounted device, such as /dev/sda1 or server:/export.')),
      type: optional(fact('The type of file system, such as ext4.')),
      unreachable: optional(
        fact<boolean>('True if the file system did not respond within two seconds.'),
      ),
    }),
  ),
  async collect({ host }) {
    if (host.portable !== undefined)
      return { kind: 'data', data: await askPortable(host.portable) };
    const mounts = realMounts(parseMountinfo(host.readText('/proc/self/mountinfo')));
    const errors: unknown[] = [];
    const entries = await Promise.all(mounts.map((mount) => askMount(host, mount, errors)));
    const data = Object.fromEntries(entries.flat());
    // Otherwise the checks of all file systems would be OK, with nothing to check.
    const isBlind = mounts.length > 0 && Object.values(data).every((one) => one.unreachable);
    if (isBlind && errors[0] !== undefined) throw errors[0];
    return { kind: 'data', data };
  },
});

/** Usage as in df(1). Omits file systems without a size, such as FUSE front ends. */
export function usageOf(space: FileSystemSpace) {
  const { totalBytes, freeBytes, availableBytes, files, freeFiles } = space;
  if (totalBytes <= 0) return undefined;
  const usedBytes = totalBytes - freeBytes;
  return {
    total: megabytes(totalBytes),
    used: megabytes(usedBytes),
    pct_used: percent(usedBytes, usedBytes + availableBytes),
    total_bytes: totalBytes,
    used_bytes: usedBytes,
    available_bytes: availableBytes,
    files_pct_used: files > 0 ? percent(files - freeFiles, files) : undefined,
  };
}

async function askMount(host: Host, mount: Mount, errors: unknown[]): Promise<[string, Usage][]> {
  const facts = { ...nameOf(mount.point), device: mount.source, type: mount.type };
  try {
    const usage = usageOf(await host.space(mount.point));
    return usage === undefined ? [] : [[mount.point, { ...usage, ...facts, unreachable: false }]];
  } catch (error) {
    errors.push(error);
    return [[mount.point, { ...facts, unreachable: true }]];
  }
}

async function askPortable(machine: PortableMachine): Promise<Record<string, Usage>> {
  const disks = await machine.disks();
  return Object.fromEntries(
    disks.map(({ mount, totalBytes, usedBytes }): [string, Usage] => {
      if (Number.isNaN(totalBytes)) return [mount, { ...nameOf(mount), unreachable: true }];
      const total_bytes = totalBytes;
      const used_bytes = usedBytes;
      const [total, used] = [megabytes(totalBytes), megabytes(usedBytes)];
      return [
        mount,
        { ...nameOf(mount), total, used, pct_used: percent(used, total), total_bytes, used_bytes },
      ];
    }),
  );
}

function nameOf(point: string): Pick<Usage, 'name'> {
  return point === point.toLowerCase() ? {} : { name: point };
}

function megabytes(bytes: number): number {
  return Math.round(bytes / 1_048_576);
}

/** Keeps one decimal, whereas df(1) rounds up to an integer. */
function percent(part: number, whole: number): number {
  if (whole <= 0) return 0;
  return Math.min(100, Math.max(0, Math.round((part / whole) * 1_000) / 10));
}
