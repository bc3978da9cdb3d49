import os from 'node:os';
import type { OSUtils } from 'node-os-utils';
import type { PortableMachine } from './host';

/**
 * Wraps node-os-utils, loaded on first use, for platforms without `/proc`. Calls reject with the
 * library's error message.
 */
export function createPortableMachine(): PortableMachine {
  let loading: Promise<OSUtils> | undefined;
  let lastTimes: CpuTimes | undefined;

  function library(): Promise<OSUtils> {
    loading ??= loadLibrary();
    return loading;
  }

  return {
    /**
     * The mean since the previous call. The first call uses the library's 200 ms sample, which has
     * a median error of 22 points against the true ten-second mean.
     */
    async cpuPercent() {
      const before = lastTimes;
      lastTimes = cpuTimes();
      const share = before === undefined ? undefined : percentSince(before, lastTimes);
      if (share !== undefined) return share;
      const { user, system, idle } = answer(await (await library()).cpu.usageDetailed());
      return { user, system, idle };
    },

    async cpuModel() {
      return answer(await (await library()).cpu.info()).model;
    },

    async memoryBytes() {
      const { total, available, used } = answer(await (await library()).memory.info());
      return { total: total.bytes, free: available.bytes, used: used.bytes };
    },

    /** Windows has no load average, and the library reports zeros there. */
    async loadAverage() {
      if (process.platform === 'win32') return undefined;
      const { load1, load5, load15 } = answer(await (await library()).cpu.loadAverage());
      return [load1, load5, load15];
    },

    async disks() {
      const disks = answer(await (await library()).disk.usage());
      return disks.map(({ mountpoint, total, used }) => ({
        mount: mountpoint,
        totalBytes: total.bytes,
        usedBytes: used.bytes,
      }));
    },

    async interfaces() {
      const interfaces = answer(await (await library()).network.statsAsync());
      return interfaces.map(({ interface: name, rxBytes, txBytes }) => ({
        name,
        receivedBytes: rxBytes.bytes,
        sentBytes: txBytes.bytes,
      }));
    },
  };
}

/** Nothing is cached: the scheduler decides how old a value may be. */
async function loadLibrary(): Promise<OSUtils> {
  // In the bundle, a CommonJS module has only a default export.
  const loaded = await import('node-os-utils');
  const { OSUtils } =
    'OSUtils' in loaded ? loaded : (loaded as { default: typeof import('node-os-utils') }).default;
  const uncached = { cacheEnabled: false };
  const library = new OSUtils({
    ...uncached,
    cpu: uncached,
    memory: uncached,
    disk: uncached,
    network: { ...uncached, includeInterfaceStats: true },
  });
  for (const monitor of [library.cpu, library.memory, library.disk, library.network]) {
    // A failing call also emits `error`, which would throw without a listener.
    monitor.on('error', () => {});
  }
  return library;
}

type Answer<Data> =
  | { readonly success: true; readonly data: Data }
  | { readonly success: false; readonly error: Error };

function answer<Data>(result: Answer<Data>): Data {
  if (result.success) return result.data;
  throw new Error(`node-os-utils: ${result.error.message}`, { cause: result.error });
}

interface CpuTimes {
  readonly userMs: number;
  readonly systemMs: number;
  readonly idleMs: number;
}

/** Interrupts are left out: Windows counts them as system time already, macOS does not count them. */
export function cpuTimes(): CpuTimes {
  let [userMs, systemMs, idleMs] = [0, 0, 0];
  for (const { times } of os.cpus()) {
    userMs += times.user + times.nice;
    systemMs += times.sys;
    idleMs += times.idle;
  }
  return { userMs, systemMs, idleMs };
}

export function percentSince(
  before: CpuTimes,
  now: CpuTimes,
): Awaited<ReturnType<PortableMachine['cpuPercent']>> | undefined {
  const user = Math.max(0, now.userMs - before.userMs);
  const system = Math.max(0, now.systemMs - before.systemMs);
  const idle = Math.max(0, now.idleMs - before.idleMs);
  const percent = 100 / (user + system + idle);
  if (!Number.isFinite(percent)) return undefined;
  return { user: user * percent, system: system * percent, idle: idle * percent };
}
