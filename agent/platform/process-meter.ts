import { getHeapStatistics } from 'node:v8';
import { isRelaunched } from './env';

/** The JavaScript heap. The process aborts when it reaches the limit. */
export interface HeapUsage {
  readonly usedBytes: number;
  readonly limitBytes: number;
}

/** This process's resource usage. */
export interface ProcessMeter {
  /** The service's main process, which a signed upgrade compares with the service manager's. */
  readonly pid: number;
  /** CPU milliseconds used by all threads. */
  cpuMs(): number;
  rssBytes(): number;
  heap?(): HeapUsage;
}

/** This process's resource usage, as measured by the kernel. */
export function processMeter(): ProcessMeter {
  return {
    pid: isRelaunched() ? process.ppid : process.pid,
    cpuMs() {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1_000;
    },
    rssBytes: () => process.memoryUsage.rss(),
    heap() {
      const { used_heap_size, heap_size_limit } = getHeapStatistics();
      return { usedBytes: used_heap_size, limitBytes: heap_size_limit };
    },
  };
}
