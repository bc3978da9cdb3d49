import { clipped } from '@/common/base/text';
import { POLL_LIMITS } from '@/common/monitoring/devices/device-reading';
import type { SnmpValue } from './snmp-value';

export function deviceText(value: SnmpValue | undefined): string {
  return clipped(String(value ?? ''), POLL_LIMITS.textLength);
}

/** Appends the row's index to a name that an earlier row has. */
export function withUniqueNames<Row extends { readonly name: string; readonly index: string }>(
  rows: readonly Row[],
): Row[] {
  const taken = new Set<string>();
  return rows.map((row) => {
    const suffix = `#${row.index.slice(-60)}`;
    const name = row.name === '' || taken.has(row.name) ? `${row.name} ${suffix}`.trim() : row.name;
    taken.add(name);
    return { ...row, name };
  });
}
