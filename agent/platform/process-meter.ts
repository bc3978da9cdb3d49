/** This process's resource usage. */
export interface ProcessMeter {
  readonly pid: number;
  /** CPU milliseconds used by all threads. */
  cpuMs(): number;
  rssBytes(): number;
}

/** This process's resource usage, as measured by the kernel. */
export function processMeter(): ProcessMeter {
  return {
    pid: process.pid,
    cpuMs() {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1_000;
    },
    rssBytes: () => process.memoryUsage.rss(),
  };
}
