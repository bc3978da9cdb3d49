import { expect, test } from 'vitest';
import { sortPorts } from '@/app/(dashboard)/nodes/[nodeId]/_components/sort-ports';
import type { PortView } from '@/common/monitoring/devices/device';
import { usagePercent } from '@/common/monitoring/devices/port-speed';

function port(name: string, speedMbps: number, inBytes: number | null, more = {}): PortView {
  return {
    ...{ name, alias: '', status: 'up', isWatched: true, speedMbps, inErrors: 0, outErrors: 0 },
    ...{ inBytes, outBytes: 0, inPercent: usagePercent(inBytes, speedMbps), outPercent: 0 },
    ...more,
  };
}

const PORTS = [
  port('Gi10', 1_000, 50e6),
  port('Gi2', 1_000, null, { status: 'down' }),
  port('Gi1', 100, 10e6),
];

test.each([
  ['name', 'asc', 'Gi1 Gi2 Gi10'],
  ['status', 'asc', 'Gi2 Gi10 Gi1'],
  ['in', 'desc', 'Gi10 Gi1 Gi2'],
  ['in', 'asc', 'Gi1 Gi10 Gi2'],
  ['usage', 'desc', 'Gi1 Gi10 Gi2'],
] as const)('ports sorted by %s (%s) are %s', (sort, direction, expected) => {
  const names = sortPorts(PORTS, sort, direction).map(({ name }) => name);
  expect(names.join(' ')).toBe(expected);
});

test('utilisation is a share of the speed, and unknown far above it', () => {
  expect([25e6, 130e6, 1e9].map((bytes) => usagePercent(bytes, 1_000))).toEqual([20, 100, null]);
});
