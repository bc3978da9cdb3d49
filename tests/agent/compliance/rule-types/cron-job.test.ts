// @module-tag linux
import { symlinkSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { cronJob } from '@/agent/compliance/rule-types/cron-job';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

const wanted = { name: 'backup', schedule: '30 2 * * Mon-Fri', command: 'date +%F >/tmp/x' };

test('a job has its own file, which is removed with it', { tags: ['root'] }, async () => {
  machine.put('/usr/sbin/cron', '');
  machine.put('/etc/cron.d/.placeholder', '');
  expect((await machine.mend(cronJob, wanted)).differences).toEqual([]);
  expect(machine.text('/etc/cron.d/backup')).toBe('30 2 * * Mon-Fri root date +\\%F >/tmp/x\n');
  await machine.mend(cronJob, { name: 'backup', present: 'no' });
  expect(machine.names('/etc/cron.d')).toEqual(['.placeholder']);
});

test.each(['* * * *', '@never', '* * * * * root', '* * * * *\nx'])(
  '%j is an invalid schedule',
  (schedule) => {
    expect(cronJob.parameters.safeParse({ ...wanted, schedule }).success).toBe(false);
  },
);

test('a job is not compliant without a daemon that runs it', async () => {
  const daemon = async () =>
    (await machine.inspect(cronJob, wanted)).differences.find(({ what }) => what === 'cron daemon')
      ?.found;
  machine.put('/etc/cron.d/.placeholder', '');
  expect(await daemon()).toBe('not installed');
  machine.put('/usr/sbin/busybox', '');
  symlinkSync('busybox', machine.at('/usr/sbin/crond'));
  expect(await daemon()).toContain('BusyBox');
  machine.put('/usr/sbin/cron', '');
  expect(await daemon()).toBeUndefined();
  machine.view.service = async () => ({ isThere: true, isRunning: false, isEnabled: false });
  expect(await daemon()).toBe('stopped and disabled');
});

test.each([
  ['crond', false],
  ['sh', true],
])(
  'with merged directories and /usr/bin/%s, the daemon is missing: %s',
  async (name, isMissing) => {
    machine.put(`/usr/bin/${name}`, '');
    symlinkSync('usr/lib', machine.at('/lib'));
    symlinkSync('bin', machine.at('/usr/sbin'));
    const { differences } = await machine.inspect(cronJob, wanted);
    expect(differences.some(({ what }) => what === 'cron daemon')).toBe(isMissing);
  },
);
