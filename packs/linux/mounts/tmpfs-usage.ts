import type { Host } from '@/agent/collectors/host';
import type { Fstab } from './fstab';
import { TRANSIENT_PLACES } from './lasting-mounts';
import type { Mount } from './mount-table';
import { isReadOnly } from './read-only';
import { isReal, MOUNTS_MAX } from './real-mounts';

/** Whole percentages, because every change of a fact is reported. */
export type TmpfsUsage = {
  readonly name: string;
  /** Both are absent if it could not be measured. */
  readonly pct_used?: number;
  readonly files_pct_used?: number;
};

/** Other mounts below /run and /dev belong to one service or container, and may be sized to fit. */
const SHARED = /^\/(?:run(?:\/(?:lock|shm|user\/\d+))?|dev(?:\/shm)?)$/;

/** The usage of the file systems in memory that programs share, other than `/` and `/tmp`. */
export async function tmpfsUsage(
  host: Host,
  table: readonly Mount[],
  fstab: Fstab,
): Promise<TmpfsUsage[]> {
  const isShared = ({ point }: Mount): boolean =>
    SHARED.test(point) ||
    fstab.has(point) ||
    !(TRANSIENT_PLACES.test(point) || point.startsWith('/dev/'));
  const visible = [...new Map(table.map((mount) => [mount.point, mount])).values()];
  const devices = new Set(visible.filter(isReal).map(({ deviceNumber }) => deviceNumber));
  const mounts = visible
    .filter((mount) => /^(?:dev)?tmpfs$/.test(mount.type) && !isReadOnly(mount) && isShared(mount))
    .sort((a, b) => a.point.length - b.point.length)
    .filter(({ deviceNumber }) => !devices.has(deviceNumber) && devices.add(deviceNumber))
    .slice(0, MOUNTS_MAX);
  const usages = mounts.map(async ({ point }) => {
    const space = await host.space(point).catch(() => undefined);
    if (space === undefined) return { name: point };
    const pct_used = usedPercent(space.freeBytes, space.totalBytes);
    return { name: point, pct_used, files_pct_used: usedPercent(space.freeFiles, space.files) };
  });
  return Promise.all(usages);
}

/** A total of zero means no limit. */
function usedPercent(free: number, total: number): number {
  return total > 0 ? Math.round((100 * (total - free)) / total) : 0;
}
