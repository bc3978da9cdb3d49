import {
  defineCollector,
  noDevicesInContainer,
  notEligible,
} from '@/agent/collectors/define-collector';
import { withinBytes } from '@/agent/collectors/findings';
import type { Host } from '@/agent/collectors/host';
import { programOutput } from '@/agent/collectors/service/program-output';
import { each, fact, gauge, group, optional } from '@/agent/collectors/shape';
import {
  lvmNameOf,
  parseAutoextendPercents,
  parseThinPools,
  type ThinPoolStatus,
} from '../lvm/thin-pool-status';
import { detectContainer } from '../virtualisation/container';

/** Whole percentages, because every change of a fact is reported. */
type PoolItem = {
  readonly name: string;
  readonly mode: ThinPoolStatus['mode'];
  readonly data_percent: number;
  readonly metadata_percent: number;
  readonly autoextend_percent: number;
};

/** Sources: `/sys/block` and dmsetup(8), which unlike lvs takes no lock and scans no disk. */
export default defineCollector({
  name: 'thin_pools',
  summary: 'Usage and status of active LVM thin pools.',
  intervalMs: 60_000,
  timeoutMs: 45_000,
  fix: 'Check that dmsetup status works as root.',
  shape: {
    pools: each(
      'pool',
      group({
        data_percent: optional(gauge('percent', 'Percentage of the data space in use.')),
        metadata_percent: optional(gauge('percent', 'Percentage of the metadata space in use.')),
      }),
    ),
    findings: fact<PoolItem[]>(
      'Each pool: name, mode (rw, ro, out_of_data_space, needs_check or failed), data_percent, metadata_percent, autoextend_percent (0 if it is off, or not read because the pool is below thin_pool_warning).',
    ),
  },
  async collect({ host, parameters, signal }) {
    const devices = lvmPoolDevices(host);
    if (devices.size === 0) return notEligible('no LVM thin pool is active');
    if (detectContainer(host) !== 'none')
      return notEligible("thin pools belong to the container's host");
    if (host.isContainerAgent) return noDevicesInContainer();
    // Without --noflush, the kernel commits the pool's metadata, which can block.
    const dmsetup = (command: string): Promise<string> =>
      programOutput(host, ['dmsetup', command, '--target', 'thin-pool', '--noflush'], {
        timeoutMs: 20_000,
        signal,
        isPrivileged: true,
      });
    const pools = parseThinPools(await dmsetup('status')).filter(({ device }) =>
      devices.has(device),
    );
    const warningPercent = parameters.number('thin_pool_warning');
    const isFilling = pools.some(({ dataPercent = 0 }) => dataPercent >= warningPercent);
    const autoextend = parseAutoextendPercents(isFilling ? await dmsetup('table') : '');
    const findings = pools.map(({ device, mode, dataPercent = 0, metadataPercent = 0 }) => ({
      name: lvmNameOf(device),
      mode,
      data_percent: Math.floor(dataPercent),
      metadata_percent: Math.floor(metadataPercent),
      autoextend_percent: autoextend.get(device) ?? 0,
    }));
    const usage = pools.map(({ device, dataPercent, metadataPercent }) => [
      lvmNameOf(device),
      { data_percent: dataPercent, metadata_percent: metadataPercent },
    ]);
    return {
      kind: 'data',
      data: { pools: Object.fromEntries(usage), findings: withinBytes(findings) },
    };
  },
});

function lvmPoolDevices(host: Host): ReadonlySet<string> {
  if (!host.exists('/sys/module/dm_thin_pool')) return new Set();
  const read = (device: string, file: string): string =>
    host.tryText(`/sys/block/${device}/dm/${file}`)?.trim() ?? '';
  return new Set(
    host
      .list('/sys/block')
      .filter((device) => device.startsWith('dm-') && /^LVM-.*-t?pool$/.test(read(device, 'uuid')))
      .map((device) => read(device, 'name')),
  );
}
