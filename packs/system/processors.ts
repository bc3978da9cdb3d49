import type { Host } from '@/agent/collectors/host';

export interface Processors {
  readonly model: string;
  /** The rated frequency if the kernel reports it, otherwise the current frequency. */
  readonly mhz?: number;
}

/** Reads CPU details. Call it rarely: on some hosts the kernel interrupts every CPU for it. */
export function readProcessors(host: Host): Processors {
  const cpuinfo = parseCpuinfo(host.tryText('/proc/cpuinfo') ?? '');
  const ratedKhz = Number(host.tryText(RATED_CLOCK_KHZ)) || undefined;
  const mhz = ratedKhz === undefined ? cpuinfo.mhz : ratedKhz / 1_000;
  return {
    model: cpuinfo.model ?? boardModel(host) ?? host.arch,
    ...(mhz === undefined ? {} : { mhz }),
  };
}

const RATED_CLOCK_KHZ = '/sys/devices/system/cpu/cpu0/cpufreq/cpuinfo_max_freq';

/** The model keys of x86, older ARM, MIPS and POWER. Newer ARM has none. */
const MODEL_KEYS = ['model name', 'Processor', 'cpu model', 'cpu'];
const MHZ_KEYS = ['cpu MHz', 'clock'];

/** The first CPU's model and frequency from `/proc/cpuinfo`, if present. */
export function parseCpuinfo(text: string): Partial<Processors> {
  const values = new Map<string, string>();
  for (const line of text.slice(0, FIRST_PROCESSOR_CHARS_MAX).split('\n')) {
    const colon = line.indexOf(':');
    const key = line.slice(0, Math.max(0, colon)).trim();
    if (colon !== -1 && !values.has(key)) values.set(key, line.slice(colon + 1).trim());
  }
  const model = MODEL_KEYS.map((key) => values.get(key)).find(Boolean);
  const mhz = MHZ_KEYS.map((key) => Number.parseFloat(values.get(key) ?? '')).find(Number.isFinite);
  return { ...(model === undefined ? {} : { model }), ...(mhz === undefined ? {} : { mhz }) };
}

const FIRST_PROCESSOR_CHARS_MAX = 8 * 1024;

/** Small ARM boards name the board, NUL-terminated, instead of the CPU. */
function boardModel(host: Host): string | undefined {
  const model = host.tryText('/sys/firmware/devicetree/base/model');
  return model?.replaceAll('\0', '').trim() || undefined;
}

/** The number of online CPUs, which can change on virtual machines. */
export function countProcessors(host: Host): number | undefined {
  const online = host.tryText('/sys/devices/system/cpu/online');
  return online === undefined ? undefined : countInRanges(online);
}

/**
 * @param text the list format of cpuset(7), such as `0-3,8`
 * @returns the number of entries, or `undefined` if malformed
 */
export function countInRanges(text: string): number | undefined {
  let count = 0;
  for (const range of text.trim().split(',')) {
    const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(range) ?? [];
    const width = Number(last) - Number(first) + 1;
    if (!(width > 0)) return undefined;
    count += width;
  }
  return count;
}
