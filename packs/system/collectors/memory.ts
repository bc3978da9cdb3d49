import { defineOpenCollector } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { gauge, open, optional } from '@/agent/collectors/shape';

/** Source: `/proc/meminfo`, see proc_meminfo(5). Its keys are kept, in lower case. */
export default defineOpenCollector({
  name: 'memory',
  summary: 'Memory and swap totals, usage and kernel statistics.',
  intervalMs: 10_000,
  shape: open(
    {
      phys_total: gauge('kB', 'Total usable memory.'),
      phys_free: gauge('kB', 'Memory available without swapping.'),
      phys_used: gauge('percent', 'Percentage of memory in use, excluding reclaimable memory.'),
      swap_total: optional(gauge('kB', 'Size of all swap areas.')),
      swap_free: optional(gauge('kB', 'Free swap.')),
      swap_used: optional(gauge('percent', 'Percentage of swap in use. 0 without swap.')),
      hugepages_total: optional(gauge('count', 'Huge pages in the pool.')),
      hugepages_free: optional(gauge('count', 'Free huge pages.')),
      hugepages_rsvd: optional(gauge('count', 'Reserved huge pages.')),
      hugepages_surp: optional(gauge('count', 'Surplus huge pages.')),
    },
    gauge('kB', 'Field of the same name in /proc/meminfo. See proc_meminfo(5).'),
    ['phys', 'swap_'],
  ),
  async collect({ host }) {
    if (host.portable !== undefined) {
      const { total, free } = await host.portable.memoryBytes();
      return { kind: 'data', data: physical(total / 1_024, free / 1_024) };
    }
    const meminfo = parseMeminfo(host.readText('/proc/meminfo'));
    const available = (meminfo.memavailable ?? estimateAvailable(meminfo)) + reclaimableArcKb(host);
    return {
      kind: 'data',
      data: { ...meminfo, ...physical(meminfo.memtotal ?? 0, available), ...swap(meminfo) },
    };
  },
});

/**
 * @param text lines such as `MemTotal:       24682416 kB`
 * @returns kilobytes (of 1,024 bytes) by key in lower case; `hugepages_*` are counts.
 * @throws {Error} when a line is not of that form, or `MemTotal` is missing.
 */
export function parseMeminfo(text: string): Record<string, number> {
  const meminfo: Record<string, number> = {};
  for (let at = 0; at < text.length;) {
    let end = text.indexOf('\n', at);
    if (end === -1) end = text.length;
    const colon = text.indexOf(':', at);
    const unit = text.endsWith(' kB', end) ? end - 3 : end;
    const value = colon === -1 || colon >= unit ? '' : text.slice(colon + 1, unit).trim();
    const number = Number(value);
    if (value === '' || !Number.isFinite(number)) {
      const line = JSON.stringify(text.slice(at, end));
      throw new Error(`/proc/meminfo: expected "name: number kB", found ${line}`);
    }
    meminfo[text.slice(at, colon).toLowerCase()] = number;
    at = end + 1;
  }
  if (meminfo.memtotal === undefined) {
    throw new Error('/proc/meminfo: expected a line "MemTotal", found none');
  }
  return meminfo;
}

/**
 * Kernels before 3.14 lack MemAvailable. Approximates it as free memory plus caches, minus shared
 * memory, which counts as cache but is not reclaimable.
 */
function estimateAvailable(meminfo: Record<string, number>): number {
  const { memfree = 0, buffers = 0, cached = 0, sreclaimable = 0, shmem = 0 } = meminfo;
  return memfree + Math.max(0, buffers + cached + sreclaimable - shmem);
}

/** The ZFS cache shrinks to `c_min` under pressure, but MemAvailable does not include it. */
function reclaimableArcKb(host: Host): number {
  const path = '/proc/spl/kstat/zfs/arcstats';
  if (!host.exists(path)) return 0;
  // With lxcfs, meminfo describes the container, while the cache belongs to its host.
  if (host.tryText('/proc/self/mountinfo')?.includes(' /proc/meminfo ')) return 0;
  const text = host.tryText(path) ?? '';
  const bytes =
    Number(/^size\s+\d+\s+(\d+)/m.exec(text)?.[1]) -
    Number(/^c_min\s+\d+\s+(\d+)/m.exec(text)?.[1]);
  return bytes > 0 ? Math.floor(bytes / 1_024) : 0;
}

function physical(totalKb: number, availableKb: number) {
  const freeKb = Math.min(availableKb, totalKb);
  return { phys_total: totalKb, phys_free: freeKb, phys_used: percentUsed(totalKb, freeKb) };
}

function swap({ swaptotal, swapfree }: Record<string, number>) {
  if (swaptotal === undefined || swapfree === undefined) return {};
  return {
    swap_total: swaptotal,
    swap_free: swapfree,
    swap_used: percentUsed(swaptotal, swapfree),
  };
}

function percentUsed(total: number, free: number): number {
  return total === 0 ? 0 : (100 * (total - free)) / total;
}
