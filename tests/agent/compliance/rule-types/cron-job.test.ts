// @module-tag linux
import { linkSync, symlinkSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { agentCommand, isZoneJobOf, zoneJobCommand } from '@/agent/compliance/inspection/zone-job';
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

describe('jobs that the cron of Debian 12 and 13 does not run', { tags: ['root'] }, () => {
  beforeEach(() => {
    machine.put('/usr/sbin/cron', '');
    machine.put('/etc/cron.d/.placeholder', '');
    machine.put('/etc/pam.d/cron', '@include common-account\n');
    machine.put('/var/lib/dpkg/status', '');
  });
  const found = async (more: object) =>
    (await machine.mend(cronJob, { ...wanted, ...more })).differences.map((each) => each.found);

  test.each([
    ['x'.repeat(998), []],
    ['x'.repeat(999), ['999']],
    ['é'.repeat(500), ['1000']],
    [`${'x'.repeat(997)}%`, ['999']],
  ])('a command may have 998 bytes after escaping (%#)', async (command, expected) => {
    expect(await found({ command })).toEqual(expected);
  });

  test('a long zone job runs its command from a hidden file, which is removed with it', async () => {
    const padding = 'x'.repeat(900);
    const command = String.raw`printf '%s\%s' 'a\\b' ${padding}`;
    await found({ command, user: 'news', once_per_zone: true });
    expect(machine.text('/etc/cron.d/backup')?.length).toBeLessThan(998);
    expect(machine.text('/etc/cron.d/backup')).toContain('. /etc/cron.d/.backup.sh');
    expect(machine.text('/etc/cron.d/.backup.sh')).toBe(`printf '%s%s' 'a\\b' ${padding}\n`);
    await found({ present: false });
    expect(machine.names('/etc/cron.d')).toEqual(['.placeholder']);
  });

  test('the file is not written before its user exists', async () => {
    expect(await found({ user: 'no-such-user-here' })).toEqual(['nothing']);
    expect(machine.names('/etc/cron.d')).toEqual(['.placeholder']);
  });

  test.each([
    ['news:!:20000:0:99999:7:::', []],
    ['news:*:20000:::::1:', ['an expired account']],
    ['news:*:20000:::::0:', ['an expired account']],
    ['news:*:0::::::', ['an expired password']],
    ['news:*:100:0:90:7:::', ['an expired password']],
  ])('the shadow entry %s gives %j', async (entry, expected) => {
    machine.put('/etc/shadow', `${entry}\n`);
    expect(await found({ user: 'news' })).toEqual(expected);
  });

  test('a file with a second hard link is reported', async () => {
    await found({});
    linkSync(machine.at('/etc/cron.d/backup'), machine.at('/etc/copy'));
    expect(await found({})).toEqual(['2']);
  });
});

test.each(['/usr/bin/opsbro', '/usr/local/bin/opsbro'])('a zone job calls %s', async (path) => {
  machine.put(path, '');
  const command = zoneJobCommand({ ...wanted, user: 'news' }, await agentCommand(machine.view));
  expect(command).toContain(` ${path} lock `);
  expect(isZoneJobOf('news', `@daily root ${command}`)).toBe(true);
});
