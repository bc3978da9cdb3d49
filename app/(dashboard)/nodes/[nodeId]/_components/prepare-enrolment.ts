import { formatMs } from '@/common/base/format';
import { CLOCK_SKEW_MS_MAX, type NodeDetail } from '@/common/fleet/node';

/** Smaller skew is ignored. */
const SKEW_MS_SHOWN = 2_000;

/** Describes a node's clock skew and its significance. */
export function clockText(clockSkewMs: number | null): string {
  if (clockSkewMs === null) return 'not measured yet';
  const offMs = Math.abs(clockSkewMs);
  if (offMs < SKEW_MS_SHOWN) return 'in sync with the server';
  const direction = clockSkewMs > 0 ? 'ahead of' : 'behind';
  const off = `${formatMs(offMs)} ${direction} the server`;
  if (offMs <= CLOCK_SKEW_MS_MAX) return off;
  return `${off}. Its timestamps are off by the same amount. Synchronise the clock with NTP`;
}

export function keyText(keyRotation: NodeDetail['keyRotation']): string {
  return keyRotation === 'asked'
    ? 'rotation requested; the agent generates a new key when connected'
    : 'generated on the host; the server stores only the public key';
}
