import { formatNumber, formatPercent } from '@/common/base/format';

/** The check that the server evaluates from a device's ports. */
export const PORTS_CHECK = { id: 'snmp.ports', pack: 'snmp', name: 'ports' } as const;

export function formatPortSpeed(speedMbps: number): string {
  return speedMbps >= 1_000 ? `${speedMbps / 1_000} Gbit/s` : `${speedMbps} Mbit/s`;
}

/** Traffic in the unit of a port's speed. */
export function formatBitRate(bytesPerSecond: number): string {
  const bits = 8 * bytesPerSecond;
  const step = Math.min(3, Math.floor(Math.log10(Math.max(1, bits)) / 3));
  return `${formatNumber(bits / 1_000 ** step, step === 0 ? 0 : 1)} ${['', 'k', 'M', 'G'][step]}bit/s`;
}

/** Such as `250 Mbit/s (25 %)`; empty without a rate. */
export function formatTraffic(bytesPerSecond: number | null, percent: number | null): string {
  if (bytesPerSecond === null) return '';
  const share = percent === null ? '' : ` (${formatPercent(percent)})`;
  return `${formatBitRate(bytesPerSecond)}${share}`;
}
