import { expect, test } from 'vitest';
import diskusage from '@/packs/linux/collectors/diskusage';
import { hostWith } from '../support/recorded-host';
import { watchedHost } from './linux/watched-host';

test('a volume in a folder is checked, and one that cannot be read is unknown', async () => {
  const { agent, see } = watchedHost('windows', [diskusage]);
  agent.host.platform = 'windows';
  const disks = async () => [
    { mount: 'C:\\Mounts\\SQL', totalBytes: 2 ** 30, usedBytes: 2 ** 30 },
    { mount: 'D:', totalBytes: Number.NaN, usedBytes: Number.NaN },
  ];
  expect(await see({ ...hostWith({}), portable: { disks } })).toEqual([
    'disks critical: C:\\Mounts\\SQL is 100 % full (threshold 95 %)',
    'disks unknown: cannot read the size of D:',
  ]);
});
