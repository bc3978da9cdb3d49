import { expect, test } from 'vitest';
import systemdUnits from '@/packs/linux/collectors/systemd_units';
import { hostWith } from '../../support/recorded-host';
import { watchedHost } from './watched-host';

const DAEMON = {
  state: 'active',
  Type: 'simple',
  Restart: 'on-failure',
  NRestarts: 0,
  UnitFileState: 'enabled',
  Result: 'success',
};
const FAILED = { state: 'failed', Result: 'exit-code', ExecMainCode: 1, ExecMainStatus: 3 };
const JOB = { Type: 'oneshot', UnitFileState: 'static', TriggeredBy: 'backup.timer' };

function systemd(services: Record<string, object>, boot = 'first') {
  const units = Object.entries(services).map(([name, unit]) => ({
    ...DAEMON,
    Id: `${name}.service`,
    FragmentPath: `/lib/systemd/system/${name}.service`,
    ...unit,
  }));
  const files = {
    '/run/systemd/system/.keep': '',
    '/proc/self/mountinfo': '30 1 0:26 / /sys/fs/cgroup rw - cgroup2 cgroup2 rw\n',
    '/proc/sys/kernel/random/boot_id': boot,
    '/etc/systemd/system/multi-user.target.wants/db.service': '',
    '/lib/systemd/system/db.service': '[Service]',
  };
  const links = {};
  for (const { Id, NRestarts } of units.filter(({ state }) => state === 'active')) {
    files[`/sys/fs/cgroup/system.slice/${Id}/cgroup.events`] = 'populated 1\n';
    links[`/run/systemd/units/invocation:${Id}`] = `id${NRestarts}`;
  }
  const show = (unit) =>
    `${Object.entries(unit)
      .map((pair) => pair.join('='))
      .join('\n')}\n`;
  const run = async (words) => {
    const lines = words.includes('show')
      ? units.filter(({ Id }) => words.includes(Id)).map(show)
      : units.map(({ Id, state }) => `${Id} loaded ${state} x Description`);
    return { is: 'ended', code: 0, stdout: lines.join('\n'), stderr: '' };
  };
  return { ...hostWith(files, { links }), run };
}

const start = () => watchedHost('linux', [systemdUnits], { units_ignored: ['ignored.service'] });

test.each([
  {},
  { Restart: 'no' },
  { UnitFileState: 'disabled' },
  { UnitFileState: 'generated', SourcePath: '/etc/init.d/cron' },
  { Type: 'dbus' },
  { UnitFileState: 'static', FragmentPath: '/etc/systemd/system/cron.service' },
])('a service with %j is missing after a reboot until it runs again', async (cron) => {
  const { see, restart } = start();
  expect(await see(systemd({ cron }))).toEqual([]);
  restart();
  expect(await see(systemd({}))).toEqual(['services critical: cron.service is not running']);
  restart();
  expect(await see(systemd({ cron: { ...cron, state: 'activating' } }))).toEqual([]);
  expect(await see(systemd({ cron }))).toEqual(['services ok: cron.service is running']);
});

test('jobs, on-demand services, an uninstalled package and a restart cause no alert', async () => {
  const { agent, see } = start();
  const temporary = {
    backup: JOB,
    cups: { TriggeredBy: 'cups.socket' },
    'run-r1': { UnitFileState: 'transient' },
    packagekit: { UnitFileState: 'static' },
    upower: { UnitFileState: 'disabled', Type: 'dbus' },
    'getty@tty1': {},
    ignored: {},
    atd: {},
    nginx: {},
  };
  await see(systemd({ ...temporary, cron: {}, dmesg: { Restart: 'no' } }), 1);
  expect(
    await see(systemd({ ...temporary, trial: { UnitFileState: 'disabled' }, cron: {} }), 10),
  ).toEqual([]);
  agent.deleted.add('/lib/systemd/system/atd.service');
  agent.data.nginx = { available: 0 };
  expect([...(await see(systemd({}), 1)), ...(await see(systemd({ cron: {} })))]).toEqual([]);
  expect(agent.states('services')).toEqual({ 'cron.service': 'ok' });
});

test('a failed unit does not hide the next, and a new attempt is no recovery', async () => {
  const { agent, see, restart } = start();
  const db = { ...FAILED, Result: 'signal', ExecMainCode: 2, ExecMainStatus: 9 };
  expect(await see(systemd({ db, web: {}, ignored: FAILED }))).toEqual([
    'failed-units warning: db.service failed: killed by signal 9',
  ]);
  expect(agent.data.systemd_units).toMatchObject({
    ended_services: ['db.service'],
    failed_units: ['db.service'],
  });
  expect(await see(systemd({ db, web: {}, backup: { ...JOB, ...FAILED } }))).toEqual([
    'failed-units warning: backup.service failed: exit code 3',
  ]);
  restart();
  expect(await see(systemd({ db, web: {}, backup: { ...JOB, state: 'activating' } }))).toEqual([]);
  expect(await see(systemd({ db, web: {} }))).toEqual([
    'failed-units ok: backup.service is no longer in the failed state',
  ]);
  restart();
  expect(await see(systemd({ web: {} }, 'second'))).toEqual([
    expect.stringContaining('no longer checked: db.service'),
  ]);
});

test('resetting a failed service that stays down is no recovery', async () => {
  const { see } = start();
  await see(systemd({ shop: {} }));
  expect(await see(systemd({ shop: FAILED }))).toHaveLength(2);
  expect(await see(systemd({}))).toEqual([]);
});

test('a crash loop is found between polls, and lasts until the service stays up', async () => {
  const { see, restart } = start();
  const after = (NRestarts: number) => systemd({ web: { NRestarts } });
  expect(await see(after(10))).toEqual([]);
  expect(await see(after(13), 1)).toEqual([
    expect.stringContaining('critical: web.service is restarting'),
  ]);
  restart();
  expect(await see(after(14), 9)).toEqual([]);
  expect(await see(after(14))).toEqual([expect.stringContaining('crash-loops ok: web.service')]);
});

test('a failure of systemctl is unknown, not a missing service or a recovery', async () => {
  const { agent, see } = start();
  await see(systemd({ cron: {}, db: FAILED }));
  expect(await see({ ...systemd({}), run: hostWith({}).run })).toEqual([]);
  for (const check of ['services', 'failed-units'])
    expect(agent.runner.report(check).state).toBe('unknown');
});

const WAITING = { ...FAILED, state: 'activating', SubState: 'auto-restart' };

test.each([
  [{}, 'exit code 3'],
  [{ Result: 'signal', ExecMainCode: 2, ExecMainStatus: 9 }, 'killed by signal 9'],
  [{ Result: 'oom-kill' }, 'out of memory'],
  [{ Result: 'timeout' }, 'timed out'],
  [{ Result: 'watchdog' }, 'watchdog timeout'],
])('a long wait for a restart after %j is a failure', async (how, cause) => {
  const { see, restart } = start();
  const waiting = systemd({ web: { ...WAITING, ...how } });
  expect(await see(waiting, 3)).toEqual([`failed-units warning: web.service failed: ${cause}`]);
  restart();
  expect(await see(waiting, 3)).toEqual([]);
  expect(await see(systemd({ web: { NRestarts: 1 } }), 4)).toEqual([
    expect.stringContaining('failed-units ok'),
  ]);
});

test('a short wait for a restart, or one after a clean exit, is no failure', async () => {
  const { see } = start();
  const job = { ...WAITING, Result: 'success', ExecMainStatus: 0 };
  for (const NRestarts of [0, 1, 2])
    expect(await see(systemd({ job, web: { ...WAITING, NRestarts } }), 1)).toEqual([]);
});

test('resetting a failed service that was never seen running is no recovery', async () => {
  const { see } = start();
  await see(systemd({ shop: FAILED }));
  expect(await see(systemd({}))).toEqual([
    expect.stringContaining('no longer checked: shop.service'),
  ]);
});
