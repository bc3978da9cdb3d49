/** The host's main metrics with the names, labels and units of node_exporter. Source: proc(5). */
import type { Host } from '@/agent/collectors/host';
import type { ExposedSample, Exposition } from './exposition';
import { addNetwork } from './node-network';
import { type Add, rowsOf } from './node-rows';

const TICKS_PER_SECOND = 100;
const SECTOR_BYTES = 512;
const MOUNTS_MAX = 64;

const CPU_MODES = ['user', 'nice', 'system', 'idle', 'iowait', 'irq', 'softirq', 'steal'];
const STAT_NAMES = new Map([
  ['intr', 'intr_total'],
  ['ctxt', 'context_switches_total'],
  ['btime', 'boot_time_seconds'],
  ['processes', 'forks_total'],
  ['procs_running', 'procs_running'],
  ['procs_blocked', 'procs_blocked'],
]);
const DISK_COLUMNS =
  `reads_completed_total reads_merged_total read_bytes_total read_time_seconds_total
  writes_completed_total writes_merged_total written_bytes_total write_time_seconds_total
  io_now io_time_seconds_total io_time_weighted_seconds_total discards_completed_total
  discards_merged_total discarded_sectors_total discard_time_seconds_total flush_requests_total
  flush_requests_time_seconds_total`.split(/\s+/);
/** Metric name, file under `/proc/sys` and column. */
const KERNEL_VALUES = [
  ['filefd_allocated', 'fs/file-nr', 0],
  ['filefd_maximum', 'fs/file-nr', 2],
  ['entropy_available_bits', 'kernel/random/entropy_avail', 0],
  ['entropy_pool_size_bits', 'kernel/random/poolsize', 0],
  ['nf_conntrack_entries', 'net/netfilter/nf_conntrack_count', 0],
  ['nf_conntrack_entries_limit', 'net/netfilter/nf_conntrack_max', 0],
] as const;

/** The default exclusions of node_exporter. */
const IGNORED_DISKS = /^(?:z?ram|loop|fd|(?:h|s|v|xv)d[a-z]|nvme\d+n\d+p)\d+$/;
const IGNORED_MOUNTS =
  /^\/(?:dev|proc|sys|run\/credentials\/.+|var\/lib\/(?:docker|containers\/storage)\/.+)(?:$|\/)/;
const IGNORED_TYPES =
  /^(?:autofs|binfmt_misc|bpf|cgroup2?|configfs|debugfs|devpts|devtmpfs|erofs|fusectl|hugetlbfs|iso9660|mqueue|nsfs|overlay|proc|procfs|pstore|rpc_pipefs|securityfs|selinuxfs|squashfs|sysfs|tracefs)$/;

export async function readNodeMetrics(host: Host): Promise<Exposition> {
  const samples: ExposedSample[] = [];
  const families = new Map<string, { type: string; help: string }>();
  const add: Add = (name, value, labels = {}) => {
    if (Number.isNaN(Number(value))) return;
    const pairs = Object.entries(labels).map(
      ([label, text]) => `${label}="${text.replaceAll(/[\\"]/g, '\\$&').replaceAll('\n', '\\n')}"`,
    );
    families.set(`node_${name}`, { type: name.endsWith('_total') ? 'counter' : 'gauge', help: '' });
    samples.push({ series: `node_${name}{${pairs}}`, value: Number(value), atMs: undefined });
  };
  add('time_seconds', host.wallMs() / 1_000);
  const identity = { nodename: host.hostname, release: host.release, machine: host.arch };
  add('uname_info', 1, { sysname: 'Linux', ...identity });
  // Where the series limit is reached, later samples are dropped first.
  await addFileSystems(host, add);
  for (const read of [addLoad, addMemory, addCpu, addDisks, addNetwork, addKernel]) read(host, add);
  return { samples, families, malformed: [], malformedCount: 0 };
}

function addCpu(host: Host, add: Add): void {
  for (const [key = '', ...values] of rowsOf(host, '/proc/stat')) {
    const [name, cpu] = [STAT_NAMES.get(key), /^cpu(\d+)$/.exec(key)?.[1]];
    if (name !== undefined) add(name, values[0]);
    if (cpu === undefined) continue;
    const seconds = values.map((ticks) => Number(ticks) / TICKS_PER_SECOND);
    for (const [index, mode] of CPU_MODES.entries())
      add('cpu_seconds_total', seconds[index], { cpu, mode });
    add('cpu_guest_seconds_total', seconds[8], { cpu, mode: 'user' });
    add('cpu_guest_seconds_total', seconds[9], { cpu, mode: 'nice' });
  }
}

function addLoad(host: Host, add: Add): void {
  const [load = []] = rowsOf(host, '/proc/loadavg');
  for (const [index, minutes] of [1, 5, 15].entries()) add(`load${minutes}`, load[index]);
  for (const resource of ['cpu', 'memory', 'io']) {
    for (const [kind, ...fields] of rowsOf(host, `/proc/pressure/${resource}`)) {
      if (resource === 'cpu' && kind === 'full') continue;
      const seconds = Number(fields.at(-1)?.replace('total=', '')) / 1e6;
      add(`pressure_${resource}_${kind === 'some' ? 'waiting' : 'stalled'}_seconds_total`, seconds);
    }
  }
}

function addMemory(host: Host, add: Add): void {
  for (const [key = '', value, unit] of rowsOf(host, '/proc/meminfo')) {
    const name = `memory_${key.replace('(', '_').replaceAll(/\W/g, '')}`;
    if (unit === 'kB') add(`${name}_bytes`, Number(value) * 1_024);
    else add(name, value);
  }
  for (const [key = '', value] of rowsOf(host, '/proc/vmstat')) {
    if (/^(?:oom_kill|pgpg|pswp|pg.*fault)/.test(key)) add(`vmstat_${key}`, value);
  }
}

function addDisks(host: Host, add: Add): void {
  for (const [, , device = '', ...values] of rowsOf(host, '/proc/diskstats')) {
    if (IGNORED_DISKS.test(device)) continue;
    for (const [index, name] of DISK_COLUMNS.entries()) {
      const value = Number(values[index]) * (name.includes('bytes') ? SECTOR_BYTES : 1);
      add(`disk_${name}`, name.includes('seconds') ? value / 1_000 : value, { device });
    }
  }
}

function addKernel(host: Host, add: Add): void {
  for (const [name, file, column] of KERNEL_VALUES)
    add(name, rowsOf(host, `/proc/sys/${file}`)[0]?.[column]);
  for (const [key = '', ...values] of rowsOf(host, '/proc/schedstat')) {
    const cpu = /^cpu(\d+)$/.exec(key)?.[1];
    if (cpu === undefined) continue;
    add('schedstat_running_seconds_total', Number(values[6]) / 1e9, { cpu });
    add('schedstat_waiting_seconds_total', Number(values[7]) / 1e9, { cpu });
    add('schedstat_timeslices_total', values[8], { cpu });
  }
}

async function addFileSystems(host: Host, add: Add): Promise<void> {
  const decode = (field: string) =>
    field.replaceAll(/\\([0-7]{3})/g, (_, code) => String.fromCharCode(Number.parseInt(code, 8)));
  const mounts = rowsOf(host, '/proc/self/mounts')
    .filter(([, point = '', type = '']) => !IGNORED_MOUNTS.test(point) && !IGNORED_TYPES.test(type))
    .slice(0, MOUNTS_MAX);
  const reads = mounts.map(async ([device = '', point = '', fstype = '', options = '']) => {
    const labels = { device: decode(device), fstype, mountpoint: decode(point) };
    const space = await host.space(labels.mountpoint).catch(() => undefined);
    add('filesystem_device_error', Number(space === undefined), labels);
    add('filesystem_readonly', Number(options.split(',').includes('ro')), labels);
    add('filesystem_size_bytes', space?.totalBytes, labels);
    add('filesystem_free_bytes', space?.freeBytes, labels);
    add('filesystem_avail_bytes', space?.availableBytes, labels);
    add('filesystem_files', space?.files, labels);
    add('filesystem_files_free', space?.freeFiles, labels);
  });
  await Promise.all(reads);
}
