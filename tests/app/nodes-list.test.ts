import { describe, expect, test } from 'vitest';
import { nodesAsCsv } from '@/app/(dashboard)/nodes/_components/node-csv';
import { nodeParams, nodeQueryOf, sortedBy } from '@/app/(dashboard)/nodes/_components/node-params';
import { outOfOrder } from '@/app/(dashboard)/nodes/_components/prepare-order';
import { countsOf, NO_CHECKS } from '@/common/base/check-counts';
import type { NodeRow } from '@/common/fleet/node';
import { nodeQuery } from '@/common/fleet/node-query';

const NOW_MS = 1_800_000_000_000;

function row(id: string, cpuPercent: number | null, more: Partial<NodeRow> = {}): NodeRow {
  return {
    id,
    name: id,
    hostname: `${id}.example.org`,
    groups: ['web', 'par'],
    memberOf: ['linux', 'par', 'web'],
    lastReportMs: NOW_MS,
    peers: null,
    os: 'Debian GNU/Linux 12',
    agentVersion: '0.1.0',
    collectorsFailing: 0,
    maintenance: null,
    checks: NO_CHECKS,
    admission: 'active',
    clockSkewMs: null,
    vitals: {
      cpuPercent,
      memoryPercent: null,
      memoryTotalBytes: null,
      diskPercent: null,
      diskTotalBytes: null,
      diskUsedBytes: null,
      diskMount: null,
      load1: null,
      cpuCount: null,
      uptimeSeconds: null,
    },
    ...more,
  };
}

const PARAMS = {
  q: '',
  group: null,
  state: null,
  health: null,
  sort: 'name',
  dir: 'asc',
  page: 0,
} as const;

describe('node query from the URL', () => {
  test('is always valid for the server', () => {
    const wild = { ...PARAMS, q: 'x'.repeat(999), group: 'g'.repeat(999), page: 10 ** 12 };
    expect(nodeQuery.safeParse(nodeQueryOf(wild)).success).toBe(true);
  });

  test('sorts the worst health first by default, and names from A', () => {
    const query = (sort) => nodeQueryOf({ ...PARAMS, sort, dir: null });
    expect(query(nodeParams.sort.defaultValue)).toMatchObject({ sort: 'health', descending: true });
    expect(query('name').descending).toBe(false);
  });

  test('a column sorts in its default direction and reverses on the second click', () => {
    expect(sortedBy('cpu', PARAMS)).toEqual({ sort: 'cpu', dir: 'desc', page: 0 });
    expect(sortedBy('name', PARAMS)).toEqual({ sort: 'name', dir: 'desc', page: 0 });
  });
});

describe('rows with a frozen order', () => {
  const byCpu = { sort: 'cpu', dir: 'desc' } as const;

  test('count as moved when their values imply another order', () => {
    expect(outOfOrder([row('a', 50), row('b', 40), row('c', 45)], byCpu, NOW_MS)).toBe(2);
    expect(outOfOrder([row('a', 50), row('c', 45), row('b', 40)], byCpu, NOW_MS)).toBe(0);
  });

  test('stay last without data, in either sort direction', () => {
    const rows = [row('a', 10), row('b', 20), row('new', null)];
    expect(outOfOrder(rows, { sort: 'cpu', dir: 'asc' }, NOW_MS)).toBe(0);
    expect(outOfOrder([...rows].reverse(), byCpu, NOW_MS)).toBeGreaterThan(0);
  });

  test('stay last while unadmitted, regardless of report age', () => {
    const out = row('out', 10, { admission: 'revoked', lastReportMs: 0 });
    const byState = { sort: 'state', dir: 'desc' } as const;
    expect(
      outOfOrder([row('a', 10, { lastReportMs: 0 }), row('b', 10), out], byState, NOW_MS),
    ).toBe(0);
  });

  test('sort by checks like the server, by the first differing state', () => {
    const of = (id: string, ...counts: number[]) => row(id, 1, { checks: countsOf(counts) });
    const rows = [of('a', 1, 0, 9), of('b', 0, 12), of('c', 0, 2, 99), of('d', 0, 0, 0, 0, 0, 7)];
    const byChecks = { sort: 'checks', dir: 'desc' } as const;
    expect(outOfOrder([...rows, of('none')], byChecks, NOW_MS)).toBe(0);
    expect(outOfOrder([...rows].reverse(), byChecks, NOW_MS)).toBeGreaterThan(0);
  });

  test('keep their order on ties', () => {
    expect(outOfOrder([row('b', 10), row('a', 10)], byCpu, NOW_MS)).toBe(0);
  });
});

describe('the list as CSV', () => {
  test('has a header and a line per row, with unknown values empty', () => {
    const [head, line, end] = nodesAsCsv([row('a', 12.5)]).split('\r\n');
    expect(head?.split(',').slice(0, 4)).toEqual(['id', 'name', 'hostname', 'groups']);
    expect(line).toBe(
      'a,a,a.example.org,linux par web,2027-01-15T08:00:00.000Z,,12.5,,,,,,,,,,0,0,0,0,0,0,0,Debian GNU/Linux 12,0.1.0',
    );
    expect(end).toBe('');
  });

  test('quotes special characters and escapes spreadsheet formulas', () => {
    const csv = nodesAsCsv([row('a', null, { name: '=cmd(), "x"' })]);
    expect(csv).toContain(`"'=cmd(), ""x"""`);
  });
});
