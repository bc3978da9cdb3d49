import { expect, test } from 'vitest';
import systemdUnits from '@/packs/linux/collectors/systemd_units';
import { shippedPack } from '../../support/pack-parameters';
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

const WANTS = '/etc/systemd/system/multi-user.target.wants';
const STOPPED = { state: 'inactive' };

/** @param more further files and links, and the output of programs by name */
function systemd(services: Record<string, object>, boot = 'first', more = {}) {
  const all = Object.entries(services).map(([name, unit]) => ({
    ...DAEMON,
    Id: `${name}.service`,
    FragmentPath: `/lib/systemd/system/${name}.service`,
    ...unit,
  }));
  const units = all.filter(({ state }) => state !== 'inactive');
  const files = {
    ...more.files,
    '/run/systemd/system/.keep': '',
    '/proc/self/mountinfo': '30 1 0:26 / /sys/fs/cgroup rw - cgroup2 cgroup2 rw\n',
    '/proc/sys/kernel/random/boot_id': boot,
    '/etc/systemd/system/multi-user.target.wants/db.service': '',
    '/lib/systemd/system/db.service': '[Service]',
  };
  const links = { ...more.links };
  for (const { Id, UnitFileState } of all)
    if (UnitFileState === 'enabled') files[`${WANTS}/${Id}`] = '';
  for (const { Id, NRestarts } of units.filter(({ state }) => state === 'active')) {
    files[`/sys/fs/cgroup/system.slice/${Id}/cgroup.events`] = 'populated 1\n';
    links[`/run/systemd/units/invocation:${Id}`] = `id${NRestarts}`;
  }
  const show = (unit) =>
    `${Object.entries(unit)
      .map((pair) => pair.join('='))
      .join('\n')}\n`;
  const run = async (words) => {
    if (words[0] !== 'systemctl')
      return { is: 'ended', code: 0, stdout: more[words[0]] ?? '', stderr: '' };
    const lines = words.includes('show')
      ? units.filter(({ Id }) => words.includes(Id)).map(show)
      : units.map(({ Id, state }) => `${Id} loaded ${state} x Description`);
    return { is: 'ended', code: 0, stdout: lines.join('\n'), stderr: '' };
  };
  return { ...hostWith(files, { links, modified: more.modified ?? {} }), run };
}

function start() {
  const watched = watchedHost('linux', [systemdUnits], { units_ignored: ['ignored.service'] });
  const wallMs = () => watched.agent.clock.wallMs();
  return { ...watched, see: (host, times = 3) => watched.see({ ...host, wallMs }, times) };
}

const CRITICAL = /^services critical: \S+ is not running$/;
const LEARNED = /^services warning: \S+ is not running\. It is not enabled.*select Forget/;

test.each([
  [{}, CRITICAL],
  [{ Restart: 'no' }, CRITICAL],
  [{ UnitFileState: 'disabled' }, LEARNED],
  [{ UnitFileState: 'generated', SourcePath: '/etc/init.d/cron' }, LEARNED],
  [{ Type: 'dbus' }, CRITICAL],
  [{ UnitFileState: 'static', FragmentPath: '/etc/systemd/system/cron.service' }, LEARNED],
])('a service with %j is missing after a reboot until it runs again', async (cron, alert) => {
  const { see, restart } = start();
  expect(await see(systemd({ cron }))).toEqual([]);
  restart();
  expect(await see(systemd({ cron: { ...cron, ...STOPPED } }, 'second'))).toEqual([
    expect.stringMatching(alert),
  ]);
  restart();
  expect(await see(systemd({ cron: { ...cron, state: 'activating' } }))).toEqual([]);
  expect(await see(systemd({ cron }))).toEqual(['services ok: cron.service is running']);
});

/** A host that has been up for a day, with a service that became active this long ago. */
function withActive(seconds: number, unit: object) {
  const ActiveEnterTimestampMonotonic = (86_400 - seconds) * 1e6;
  const host = systemd({ shop: { ...unit, ActiveEnterTimestampMonotonic } });
  return { ...host, sinceBootMs: () => 86_400_000 };
}

test.each([
  [60, { Restart: 'no' }, CRITICAL],
  [80_000, { Restart: 'no', Type: 'forking' }, CRITICAL],
  [3_600, { NRestarts: 2 }, CRITICAL],
  [3_600, { UnitFileState: 'disabled' }, LEARNED],
  [3_600, { UnitFileState: 'generated', SourcePath: '/etc/init.d/shop' }, LEARNED],
])(
  'a service that was active for %i s with %j is expected after one run',
  async (seconds, unit, alert) => {
    const { see } = start();
    expect(await see(withActive(seconds, unit), 1)).toEqual([]);
    expect(await see(systemd({ shop: { ...unit, ...STOPPED } }))).toEqual([
      expect.stringMatching(alert),
    ]);
  },
);

test('an enabled service that exits in its first minute was a job', async () => {
  const { see } = start();
  await see(withActive(59, { Restart: 'no' }), 1);
  expect(await see(systemd({ shop: STOPPED }))).toEqual([]);
});

test('jobs, on-demand services, an uninstalled package and a restart cause no alert', async () => {
  const { agent, see } = start();
  agent.runner.load([agent.pack, shippedPack('nginx')]);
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
  agent.data.nginx = { available: 0, problem: 'connection refused' };
  expect([
    ...(await see(systemd({ cron: STOPPED, nginx: STOPPED }), 1)),
    ...(await see(systemd({ cron: {} }))),
  ]).toEqual([]);
  expect(agent.states('services')).toEqual({ 'cron.service': 'ok' });
});

test('a failed unit does not hide the next, and a new attempt is no recovery', async () => {
  const { agent, see, restart } = start();
  const db = { ...FAILED, Result: 'signal', ExecMainCode: 2, ExecMainStatus: 9 };
  expect(await see(systemd({ db, web: {}, ignored: FAILED }))).toEqual([
    'failed-units warning: db.service failed: killed by signal 9 (SIGKILL)',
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
  expect(await see(systemd({ shop: STOPPED }))).toEqual([]);
});

test.each([
  [true, 119],
  [false, 9],
])(
  'a crash loop is found between polls, and outlasts a restart (history: %s)',
  async (keepsMemory, runs) => {
    const { see, restart } = start();
    const after = (NRestarts: number) => systemd({ web: { NRestarts } });
    expect(await see(after(10))).toEqual([]);
    expect(await see(after(13), 1)).toEqual([
      expect.stringContaining('critical: web.service is restarting'),
    ]);
    restart({ keepsMemory });
    expect(await see(after(14), runs)).toEqual([]);
    expect(await see(after(14))).toEqual([expect.stringContaining('crash-loops ok: web.service')]);
  },
);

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
  [{ Result: 'signal', ExecMainCode: 2, ExecMainStatus: 9 }, 'killed by signal 9 (SIGKILL)'],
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

test.each([
  ['hand-written', '/etc', [false, false], 1],
  ['hand-written among packaged ones', '/usr/lib', [false, false], 1],
  ['of an installed package', '/usr/lib', [true, true], 1],
  ['of a removed package', '/usr/lib', [true, false], 0],
  ['of a removed package that used /etc', '/etc', [true, false], 0],
])('an enabled unit whose file is gone: %s', async (_, prefix, [wasOwned, isOwned], alerts) => {
  const { agent, see, restart } = start();
  const path = `${prefix}/systemd/system/shop.service`;
  const dpkg = (owns: boolean) => ({
    files: { '/var/lib/dpkg/info': '' },
    modified: { '/var/lib/dpkg/info': 1 },
    'dpkg-query': owns ? `shop: ${path}\n` : '',
  });
  await see(systemd({ shop: { FragmentPath: path } }, 'first', dpkg(wasOwned)));
  restart({ keepsMemory: true });
  agent.deleted.add(path);
  const gone = systemd({}, 'first', {
    ...dpkg(isOwned),
    links: { [`${WANTS}/shop.service`]: path },
  });
  expect(await see(gone)).toEqual(
    Array(alerts).fill(expect.stringMatching(/critical: shop.*unit file was deleted/)),
  );
});

test('a service that is stopped and disabled is forgotten', async () => {
  const { agent, see } = start();
  await see(systemd({ shop: {} }));
  expect(await see(systemd({}))).toEqual([]);
  expect(agent.states('services')).toEqual({});
});

test.each([
  ['its package', ['disabled'], 0],
  ['an operator', ['enabled', 'disabled'], 1],
  ['an operator at the last moment', ['enabled'], 1],
])('a running service that was disabled by %s, after a reboot', async (_, states, alerts) => {
  const { see, restart } = start();
  const files = { '/var/lib/systemd/deb-systemd-helper-enabled/shop.service.dsh-also': '' };
  for (const UnitFileState of states)
    await see(systemd({ shop: { UnitFileState } }, 'first', { files }));
  restart({ keepsMemory: true });
  expect(await see(systemd({}, 'second', { files }))).toEqual(
    Array(alerts).fill(expect.stringMatching(LEARNED)),
  );
});

test('a service that its generator no longer produces is not forgotten', async () => {
  const { see } = start();
  const files = { '/run/systemd/generator/default.target.wants/shop.service': '' };
  await see(systemd({ shop: { UnitFileState: 'generated' } }, 'first', { files }));
  expect(await see(systemd({}, 'first', { files }))).toEqual([expect.stringMatching(CRITICAL)]);
  expect(await see(systemd({}))).toEqual([expect.stringMatching(LEARNED)]);
});

test.each([
  ['stopped', { 'start.conf': '# manual\nauto\n' }, 1],
  ['stopped, without start.conf', { 'postgresql.conf': '' }, 1],
  ['set to manual', { 'start.conf': 'manual' }, 0],
  ['dropped', {}, 0],
  ['dropped, except for a file', { 'conf.d/tuning.conf': '' }, 0],
])('a PostgreSQL cluster that is %s', async (_, left, alerts) => {
  const { see } = start();
  const cluster = (state: string, configuration: object) => {
    const files = {
      '/usr/lib/postgresql/17/bin/pg_ctl': '',
      '/run/systemd/generator/postgresql.service.wants/postgresql@17-a-b.service': '',
    };
    for (const [name, text] of Object.entries(configuration))
      files[`/etc/postgresql/17/a-b/${name}`] = text;
    return systemd(
      { postgresql: STOPPED, 'postgresql@17-a-b': { state, UnitFileState: 'enabled-runtime' } },
      'first',
      { files },
    );
  };
  await see(cluster('active', { 'start.conf': 'auto' }));
  expect(await see(cluster('inactive', left))).toEqual(
    Array(alerts).fill(expect.stringMatching(CRITICAL)),
  );
});

const SEGFAULT =
  'UNIT=web.service\nEXIT_CODE=dumped\nEXIT_STATUS=11\n\nUNIT=web.service\nUNIT_RESULT=core-dump\n\n';
const crashed = (NRestarts: number, journalctl = SEGFAULT) =>
  systemd({ web: { NRestarts } }, 'first', { journalctl });

test.each([
  [[6, 6, 6, 6, 6]],
  [[4, 7, 1, 1, 1, 12]],
  [[25, 25, 25]],
  [[1, 1, 4, 7, 13]],
  [[1, 1, 20, 1, 1]],
  [[1, 1, 55, 1]],
  [[45, 45, 45]],
])('crashes after %j minutes are one alert, also across an agent restart', async (gaps) => {
  const { see, restart } = start();
  const changes = await see(crashed(0));
  for (const [at, minutes] of gaps.entries()) {
    changes.push(...(await see(crashed(at + 1), 2 * minutes - 1)));
    if (at === 2) restart({ keepsMemory: true });
    changes.push(...(await see(crashed(at + 1), 1)));
  }
  const last = crashed(gaps.length + 1);
  changes.push(...(await see(last, 4 * Math.max(30, ...gaps) - 1)));
  expect(changes).toEqual([
    'crash-loops critical: web.service is restarting repeatedly: killed by signal 11 (SIGSEGV)',
  ]);
  expect(await see(last, 4)).toEqual([expect.stringContaining('crash-loops ok')]);
});

test('crashes more than an hour apart are no loop', async () => {
  const { see } = start();
  for (const count of [0, 1, 2, 3]) expect(await see(crashed(count), 125)).toEqual([]);
});

test('a manual restart does not end a slow loop at once', async () => {
  const { see } = start();
  for (const count of [0, 1, 2, 3]) await see(crashed(count), 12);
  expect(await see(crashed(0), 23)).toEqual([]);
  expect(await see(crashed(0), 4)).toEqual([expect.stringContaining('crash-loops ok')]);
});

test.each(['', 'UNIT=web.service\nUNIT_RESULT=timeout\n'])(
  'a worker that ends by design every ten minutes is no loop: %j',
  async (journal) => {
    const { see } = start();
    for (const count of [0, 1, 2, 3, 4]) expect(await see(crashed(count, journal), 20)).toEqual([]);
  },
);

test.each(['first', 'second'])(
  'the pause between bursts is learned across manual starts (%s boot)',
  async (boot) => {
    const { see, restart } = start();
    for (const count of [0, 3]) await see(crashed(count));
    await see(crashed(0), 40);
    expect(await see(crashed(3))).toEqual([expect.stringContaining('crash-loops critical')]);
    restart({ keepsMemory: true });
    const started = systemd({ web: { NRestarts: 0 } }, boot);
    expect(await see(started, 80)).toEqual([]);
    expect(await see(started, 12)).toEqual([expect.stringContaining('crash-loops ok')]);
  },
);

const PROGRAM_FAILURES = [
  { is: 'failed', reason: 'timed out after 5 s' },
  { is: 'failed', reason: 'spawn EACCES' },
  { is: 'ended', code: 2, stdout: '', stderr: 'Permission denied' },
];

/** The same host, on which the commands with this word fail. */
function failing(host, word: string, exit: object) {
  return { ...host, run: async (words) => (words.includes(word) ? exit : host.run(words)) };
}

test.each(PROGRAM_FAILURES)('dpkg-query with %j ends no alert of a deleted unit', async (exit) => {
  const { agent, see, restart } = start();
  const path = '/usr/lib/systemd/system/shop.service';
  const dpkg = { modified: { '/var/lib/dpkg/info': 1 }, 'dpkg-query': `shop: ${path}\n` };
  await see(systemd({ shop: { FragmentPath: path } }, 'first', dpkg));
  agent.deleted.add(path);
  const gone = systemd({}, 'first', { ...dpkg, links: { [`${WANTS}/shop.service`]: path } });
  await see(gone);
  restart({ keepsMemory: true });
  expect(await see(failing(gone, 'dpkg-query', exit))).toEqual([]);
  expect(agent.states('services')).toEqual({ 'shop.service': 'critical' });
});

test('a failed dpkg-query does not matter while every unit has its file', async () => {
  const { agent, see } = start();
  const host = systemd({ shop: {} }, 'first', { modified: { '/var/lib/dpkg/info': 1 } });
  await see(failing(host, 'dpkg-query', PROGRAM_FAILURES[0]));
  expect(agent.runner.report('services').state).toBe('ok');
});

test.each(PROGRAM_FAILURES)('journalctl with %j leaves a slow loop unknown', async (exit) => {
  const { agent, see } = start();
  const after = (NRestarts) => failing(systemd({ shop: { NRestarts } }), 'journalctl', exit);
  for (const count of [0, 1, 2]) expect(await see(after(count), 24)).toEqual([]);
  expect(await see(after(3))).toEqual([
    expect.stringMatching(/^crash-loops unknown: shop.service .*journalctl failed/),
  ]);
  await see(after(3), 125);
  expect(agent.runner.report('crash-loops').state).toBe('ok');
});

test.each(PROGRAM_FAILURES)('a timer query with %j is a failure, and is repeated', async (exit) => {
  const { agent, see } = start();
  const host = systemd({ job: { Id: 'job.timer', Unit: 'job.service' } });
  await see(failing(host, '--property=Id,Unit,LastTriggerUSec', exit), 1);
  expect(agent.data.systemd_units.timer_jobs).toBeUndefined();
  await see(host, 1);
  expect(agent.data.systemd_units.timer_jobs).toMatchObject([{ name: 'job.service' }]);
});
