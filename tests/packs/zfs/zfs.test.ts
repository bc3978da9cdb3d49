import { expect, test } from 'vitest';
import { parsePools, poolProblems } from '@/packs/zfs/parse-zpool';
import { judgeShipped } from '../shipped-check';

/** Written from the OpenZFS format, not recorded from a host. */
const STATUS = `  pool: tank
 state: ONLINE
status: Some supported and requested features are not enabled on the pool.
  scan: scrub in progress since Sun Jun  7 03:00:00 2026
\t0B repaired, 4.88% done, 00:01:40 to go
config:

\tNAME        STATE     READ WRITE CKSUM
\ttank        ONLINE       0     0     0
\t  sda       ONLINE       0     0     0
\tspares
\t  sdb       AVAIL

errors: No known data errors
`;

test.each([
  ['', '', [], []],
  ['state: ONLINE', 'state: SUSPENDED', ['tank is SUSPENDED'], []],
  ['No known data errors', "3 data errors, use '-v' for a list", ['tank: 3 data errors'], []],
  ['AVAIL', 'UNAVAIL', [], ['sdb in tank is UNAVAIL']],
  [
    /sda.*/,
    'sda ONLINE 0 0 1.2K',
    [],
    ['sda in tank has 0 read, 0 write and 1.2K checksum errors'],
  ],
])('status %# is classified', (from, to, failures, warnings) => {
  expect(poolProblems('tank', STATUS.replace(from, to))).toEqual({ failures, warnings });
});

test.each([0, 300])('a status truncated at %i is an error', (length) => {
  expect(() => poolProblems('tank', STATUS.slice(0, length))).toThrow('Incomplete');
});

test('a faulted pool has no usage', () => {
  expect(parsePools('a\t7%\nb\t-\n')).toEqual([{ name: 'a', usedPercent: 7 }, { name: 'b' }]);
});

test.each([
  [79, 'ok'],
  [80, 'warning'],
  [90, 'critical'],
])('%i percent usage is %s', async (used, state) => {
  const zfs = { fullest: 'b', pools: { a: { used_percent: 1 }, b: { used_percent: used } } };
  expect(await judgeShipped('zfs.capacity', { data: { zfs } })).toMatchObject({ state });
});
