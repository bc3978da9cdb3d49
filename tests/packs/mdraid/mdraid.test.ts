import { expect, test } from 'vitest';
import mdraid from '@/packs/mdraid/collectors/mdraid';
import { collectFrom, dataFrom, hostWith } from '../../support/recorded-host';
import { judgeShipped } from '../shipped-check';

/** Written from the documented format, not recorded from a host. */
const mdstat = (array: string) =>
  hostWith({ '/proc/mdstat': `Personalities : [raid1]\n${array}\n\nunused devices: <none>\n` });

test.each([
  ['md0 : active raid1 sdb1[1] sda1[0]\n 1024 blocks [2/2] [UU]', 'ok', 'md0 has all its disks'],
  ['md0 : active raid0 sdb1[1] sda1[0]\n 1024 blocks 64k chunks', 'ok', 'md0 has all its disks'],
  [
    'md0 : active raid1 sdc1[2] sdb1[1](F) sda1[0]\n 1024 blocks [2/2] [UU]',
    'warning',
    'sdb1 in md0',
  ],
  [
    'md0 : active raid1 sdb1[1](F) sda1[0]\n 1024 blocks [2/1] [U_]',
    'critical',
    'md0 has 1 of 2 disks',
  ],
  ['md1 : inactive sda1[0](S)\n 1024 blocks super 1.2', 'critical', 'md1 is inactive'],
])('array %# has the right status', async (array, state, words) => {
  const data = { mdraid: await dataFrom<never>(mdraid, mdstat(array)) };
  expect(await judgeShipped('mdraid.arrays', { data })).toEqual({
    state,
    output: expect.stringContaining(words),
  });
});

test.each(['', 'md127 : inactive sda[0](S)\n 5032 blocks super external:imsm'])(
  'a host without arrays is not eligible (%#)',
  async (text) => {
    expect(await collectFrom(mdraid, mdstat(text))).toMatchObject({ kind: 'not-eligible' });
  },
);
