import type { PortView } from '@/common/monitoring/devices/device';

/** Problems first. */
const STATUS_ORDER = ['missing', 'down', 'unknown', 'dormant', 'disabled', 'up'];

const KEYS = {
  name: ({ name }) => name,
  status: ({ status, isWatched }) => 2 * STATUS_ORDER.indexOf(status) + Number(!isWatched),
  watched: ({ isWatched }) => Number(isWatched),
  speed: whileUp(({ speedMbps }) => speedMbps),
  in: whileUp(({ inBytes }) => inBytes),
  out: whileUp(({ outBytes }) => outBytes),
  usage: whileUp(portUsage),
  'in-errors': whileUp(({ inErrors }) => inErrors),
  'out-errors': whileUp(({ outErrors }) => outErrors),
} satisfies Record<string, (port: PortView) => string | number | null>;

export type PortSort = keyof typeof KEYS;
export type Direction = 'asc' | 'desc';

export const PORT_SORTS = Object.keys(KEYS) as PortSort[];

const NAMES = new Intl.Collator('en', { numeric: true });

function whileUp(value: (port: PortView) => number | null) {
  return (port: PortView) => (port.status === 'up' ? value(port) : null);
}

/** The share of its speed that the busier direction uses. */
export function portUsage({ inPercent, outPercent }: PortView): number | null {
  return inPercent === null || outPercent === null ? null : Math.max(inPercent, outPercent);
}

export function firstDirection(sort: PortSort): Direction {
  return sort === 'name' || sort === 'status' ? 'asc' : 'desc';
}

/** Ports without a value come last in both directions. Equal ones keep the device's order. */
export function sortPorts(
  ports: readonly PortView[],
  sort: PortSort,
  direction: Direction,
): PortView[] {
  const sign = direction === 'asc' ? 1 : -1;
  return ports.toSorted((left, right) => {
    const [a, b] = [KEYS[sort](left), KEYS[sort](right)];
    if (a === null || b === null) return Number(a === null) - Number(b === null);
    return sign * (typeof a === 'number' ? a - Number(b) : NAMES.compare(a, String(b)));
  });
}
