import { expect, test } from 'vitest';
import { overrideErrors, overrideWarnings } from '@/common/monitoring/override-errors';
import { shippedPack } from '@/tests/support/pack-parameters';
import { RunningChecks } from './running-checks';

function packWith(line: string) {
  const pack = shippedPack('linux');
  const list = {
    name: 'check_overrides',
    value: [line],
    level: 'global',
    definition: {},
    place: 'file',
  };
  return { ...pack, parameters: [...pack.parameters, list] };
}

test.each([
  ['disks mount=/srv/data/ disk_warning=1', 'warning'],
  ['disks mount=/srv//data/. disk_warning=1', 'warning'],
  ['disks node=db-1 disk_warning=1', 'warning'],
  ['disks node=DB-1 disk_warning=1', 'warning'],
  ['disks node=abc disk_warning=1', 'warning'],
  ['disks node=db-2 disk_warning=1', 'ok'],
  ['linux.disks disk_warning=1', 'warning'],
  ['disks disk_warning=1%', 'warning'],
  ['disks enabled=No', undefined],
])('%s gives %s', async (line, state) => {
  const pack = packWith(line);
  const agent = new RunningChecks(pack);
  agent.data = { diskusage: { '/srv/data': { pct_used: 50 } } };
  await agent.collect(2);
  expect(agent.states('disks')['/srv/data']).toBe(state);
  expect(overrideErrors(pack)).toEqual([]);
});

test.each([
  ['disks mount=/a mount=/b disk_warning=1', 'mount is given twice'],
  ['disks mount=/srv/* disk_warning=1', 'one exact name'],
  ['disks group=web,db disk_warning=1', 'one exact name'],
  ['disks mount=/', 'sets nothing'],
  ['disks memory_warning=1', 'does not read memory_warning'],
  ['memory mount=/ memory_warning=1', 'has no items'],
  ['disks mount=/var/log disk_warning=1', '/var/log is not a mount point on this host'],
  ['disks mount=data disk_warning=1', 'expected a mount point'],
])('%s is reported', (line, text) => {
  expect(overrideWarnings(packWith(line), ['/']).join()).toContain(text);
});

test('an override for other nodes may name a mount that this host lacks', () => {
  expect(overrideWarnings(packWith('disks group=db mount=/db disk_warning=1'), ['/'])).toEqual([]);
});
