import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import { withinBytes } from '@/agent/collectors/findings';
import type { Host } from '@/agent/collectors/host';
import { textUnlessDenied } from '@/agent/collectors/security-policy';
import { fact, gauge, optional } from '@/agent/collectors/shape';
import { declaredMounts } from '../mounts/declared-mounts';
import { type FileSystemFault, fileSystemFault } from '../mounts/file-system-faults';
import { declaredMode, parseFstab } from '../mounts/fstab';
import { lastingMounts } from '../mounts/lasting-mounts';
import { type MountItem, mountItems } from '../mounts/mount-items';
import { type Mount, parseMountinfo } from '../mounts/mount-table';
import { isReadOnly, unexpectedlyReadOnly } from '../mounts/read-only';
import { realMounts } from '../mounts/real-mounts';
import { SpaceForecast } from '../mounts/space-forecast';
import { type TmpfsUsage, tmpfsUsage } from '../mounts/tmpfs-usage';
import { type FstabItem, unmetEntries } from '../mounts/unmet-entries';
import { perHost } from '../per-host';
import { detectContainer } from '../virtualisation/container';

/** Sources: `/proc/self/mountinfo`, `/etc/fstab`, mount units, udev's database and statfs(2). */
export default defineCollector({
  name: 'disk_health',
  summary: 'File systems that are mounted, have errors, became read-only or are filling up.',
  intervalMs: 30_000,
  timeoutMs: 15_000,
  shape: {
    mounts: gauge('count', 'Monitored file systems.'),
    read_only: optional(
      fact<string[]>('Read-only file systems that should be writable. Absent in containers.'),
    ),
    filling: optional(
      fact<string[]>(
        'File systems predicted to fill within disk_forecast_hours. Absent for the first hour.',
      ),
    ),
    mounted: fact<MountItem[]>(
      'Mounts other than removable, automounted and container ones: name, configured, unreachable, unmeasured, unit_link, temporary, device, declared_device, identity, matches.',
    ),
    declared: fact<string[]>(
      'Mount points that /etc/fstab or an enabled mount unit mounts at boot.',
    ),
    fstab: fact<FstabItem[]>(
      'The file /etc/fstab, and its entries that are not in effect: name, parent_item, problem (unmounted, other_source or read_only).',
    ),
    has_fstab: fact<boolean>('Whether /etc/fstab exists and is not empty.'),
    tmpfs: fact<TmpfsUsage[]>(
      'Writable file systems in memory that diskusage omits, such as /run: name, and if measured, pct_used and files_pct_used.',
    ),
    file_systems: fact<
      ({
        name: string;
        read_only: boolean;
        fstab: string;
        has_forecast: boolean;
        full_in_hours: number | null;
      } & FileSystemFault)[]
    >(
      'Each file system once: name, read_only, fstab (ro, rw or empty), has_forecast, full_in_hours, fault (none, unprobed, unknown, warning or critical), fault_text.',
    ),
  },
  async collect({ host, memory, parameters, signal }) {
    const table = parseMountinfo(host.tryText('/proc/self/mountinfo') ?? '');
    const mounts = realMounts(table);
    if (mounts.length === 0) return notEligible('no file systems found in /proc/self/mountinfo');
    const fstabText = textUnlessDenied(host, '/etc/fstab') ?? '';
    const fstab = parseFstab(fstabText);
    // These start together, so that both share each system call.
    const [faults, { hoursLeft, unreachable }] = await Promise.all([
      Promise.all(mounts.map((mount) => fileSystemFault(host, mount))),
      measureAll(host, mounts),
    ]);
    const filling = new Map(
      [...hoursLeft]
        .filter(([, hours]) => hours < parameters.number('disk_forecast_hours'))
        .map(([point, hours]) => [point, Math.ceil(hours)]),
    );
    const declared = declaredMounts(host, fstab);
    const lasting = lastingMounts(host, table, fstab, declared);
    const mounted = await mountItems({ host, signal }, lasting, declared, unreachable);
    const fileSystems = mounts.map((mount, at) => ({
      name: mount.point,
      read_only: isReadOnly(mount),
      fstab: declaredMode(fstab, mount.point),
      has_forecast: hoursLeft.has(mount.point),
      full_in_hours: filling.get(mount.point) ?? null,
      ...(faults[at] as FileSystemFault),
    }));
    return {
      kind: 'data',
      data: {
        mounts: mounts.length,
        read_only:
          detectContainer(host) === 'none' ? unexpectedlyReadOnly(host, mounts, fstab) : undefined,
        filling:
          hoursLeft.size > 0
            ? [...filling].map(([point, hours]) => `${point} in ${hours} h`)
            : undefined,
        mounted: withinBytes(mounted),
        declared: withinBytes([...declared.keys()]),
        fstab: withinBytes(unmetEntries({ host, memory }, fstab, table, lasting)),
        has_fstab: fstabText !== '',
        tmpfs: await tmpfsUsage(host, table, fstab),
        file_systems: withinBytes(fileSystems),
      },
    };
  },
});

const history = perHost(() => ({ forecasts: new Map<string, SpaceForecast>() }));

async function measureAll(
  host: Host,
  mounts: readonly Mount[],
): Promise<{ hoursLeft: ReadonlyMap<string, number>; unreachable: ReadonlyMap<string, unknown> }> {
  const state = history(host);
  state.forecasts = new Map(
    mounts.map(({ point }) => [point, state.forecasts.get(point) ?? new SpaceForecast()]),
  );
  const unreachable = new Map<string, unknown>();
  const results = [...state.forecasts].map(async ([point, forecast]) => {
    const space = await host.space(point).catch((error) => void unreachable.set(point, error));
    if (space === undefined) return [];
    forecast.add({ atMs: host.nowMs(), availableBytes: space.availableBytes });
    const hours = forecast.hoursLeft();
    return hours === undefined ? [] : [[point, hours] as const];
  });
  return { hoursLeft: new Map((await Promise.all(results)).flat()), unreachable };
}
