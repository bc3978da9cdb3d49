import type { Host } from '@/agent/collectors/host';

const USUAL_BYTES = 4_096;

/**
 * The page size in bytes: usually 4 KiB, or 16 or 64 KiB on ARM and POWER. Derived from the agent's
 * memory in pages and in kilobytes, rounded to a power of two because the readings are not atomic.
 */
export function readPageSize(host: Host): number {
  const pages = Number(host.tryText('/proc/self/statm')?.split(' ')[1]);
  const kilobytes = Number(
    /^VmRSS:\s+(\d+) kB$/m.exec(host.tryText('/proc/self/status') ?? '')?.[1],
  );
  return pageSizeOf(pages, kilobytes);
}

export function pageSizeOf(pages: number, kilobytes: number): number {
  const bytes = 2 ** Math.round(Math.log2((kilobytes * 1_024) / pages));
  return bytes >= USUAL_BYTES && bytes <= 1_048_576 ? bytes : USUAL_BYTES;
}
