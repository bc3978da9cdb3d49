import type { Host } from '@/agent/collectors/host';

/** Adds a sample named `node_<name>`. A missing or non-numeric value is skipped. */
export type Add = (
  name: string,
  value: number | string | undefined,
  labels?: Record<string, string>,
) => void;

/** The fields of each line of a kernel file. An unreadable file has no rows. */
export function rowsOf(host: Host, path: string, separator = /\s+/): string[][] {
  const lines = (host.tryText(path) ?? '').split('\n').filter(Boolean);
  return lines.map((line) => line.trim().split(separator));
}
