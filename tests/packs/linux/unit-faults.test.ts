import { expect, test } from 'vitest';
import systemdUnits from '@/packs/linux/collectors/systemd_units';
import { hostWith } from '../../support/recorded-host';
import { watchedHost } from './watched-host';

const WANTS = '/etc/systemd/system/timers.target.wants';

/** @param units `LOAD ACTIVE SUB` as in systemctl list-units, then properties */
function systemd(units: Record<string, string>, files = {}, links = {}) {
  const shown: string[] = [];
  const run = async (words: string[]) => {
    const entries = Object.entries(units);
    const asked = entries.filter(([name]) => words.includes(name));
    shown.push(...asked.map(([name]) => name));
    const lines = words.includes('show')
      ? asked.map(([name, unit]) => `Id=${name}\n${unit.replaceAll(' ', '\n')}\n`)
      : entries.map(([name, unit]) => `${name} ${unit}`);
    return { is: 'ended', code: 0, stdout: lines.join('\n'), stderr: '' };
  };
  const base = {
    '/run/systemd/system/.keep': '',
    '/proc/self/mountinfo': '30 1 0:26 / /sys/fs/cgroup rw - cgroup2 cgroup2 rw\n',
  };
  return { ...hostWith({ ...base, ...files }, { links }), run, shown };
}

const start = () => watchedHost('linux', [systemdUnits]);
/** Process 1 has reaped this many reload commands. */
const reloaded = (count: number, unit: string) =>
  systemd(
    { 'shop.service': `loaded ${unit} CanReload=yes` },
    { '/proc/1/stat': `1 (systemd) S 0 1 1 0 -1 4194560 900 ${count} 0` },
  );

test.each([
  ['running', 'exit-code', 'failed to reload and still uses its old configuration'],
  ['running', 'timeout', 'failed to reload in time'],
  ['exited', 'signal', 'failed to reload'],
])(
  'a %s service whose reload ends with %s alerts until one succeeds',
  async (sub, result, text) => {
    const { see, restart } = start();
    await see(reloaded(0, `active ${sub} ReloadResult=success`));
    const failed = reloaded(1, `active ${sub} ReloadResult=${result}`);
    expect(await see(failed)).toEqual([expect.stringContaining(`warning: shop.service ${text}`)]);
    expect(failed.shown).toEqual(['shop.service']);
    restart();
    expect(await see(failed)).toEqual([]);
    expect(await see(reloaded(1, 'reloading reload ReloadResult=success'))).toEqual([]);
    expect(await see(reloaded(2, `active ${sub} ReloadResult=success`))).toEqual([
      'reloads ok: shop.service has loaded its configuration',
    ]);
  },
);

test('stopping a service after a failed reload is no recovery', async () => {
  const { see } = start();
  await see(reloaded(1, 'active running ReloadResult=exit-code'));
  expect(await see(systemd({}))).toEqual([expect.stringContaining('no longer checked')]);
});

test('an invalid unit file alerts if the unit or its timer is active', async () => {
  const { see } = start();
  const units = {
    'shop.service': 'bad-setting active running',
    'backup.service': 'bad-setting inactive dead',
    'backup.timer': 'loaded active waiting',
    'unused.service': 'bad-setting inactive dead',
    'removed.service': 'not-found active running',
  };
  expect(await see(systemd(units))).toEqual([
    expect.stringContaining('reloads warning: backup.service has an invalid unit file'),
    expect.stringContaining('reloads warning: shop.service has an invalid unit file'),
  ]);
});

test('a service whose unit file became invalid still counts as running', async () => {
  const { see, restart } = start();
  const shop = (loadState: string, type: string) =>
    systemd({ 'shop.service': `${loadState} active running Type=${type} FragmentPath=/etc/a` });
  await see(shop('loaded', 'simple'));
  restart();
  expect(await see(shop('bad-setting', 'oneshot'))).toEqual([
    expect.stringContaining('invalid unit file'),
  ]);
  expect(await see(shop('loaded', 'simple'))).toEqual([expect.stringContaining('reloads ok')]);
});

const SWAP = {
  '/run/systemd/generator/swap.target.requires/a.swap':
    'SourcePath=/etc/fstab\nWhat=/dev/disk/by-uuid/12-ab\n',
  '/etc/fstab': 'UUID=12-ab none swap sw\n',
};
const TIMER = { [`${WANTS}/a.timer`]: '[Timer]' };

test.each([
  ['a.timer', TIMER],
  ['a.timer', { '/usr/lib/systemd/system/timers.target.wants/a.timer': '[Timer]' }],
  ['a.socket', { '/etc/systemd/system/sockets.target.wants/a.socket': '[Socket]' }],
  ['a.path', { '/etc/systemd/system/multi-user.target.wants/a.path': '[Path]' }],
  ['a.automount', { '/etc/systemd/system/remote-fs.target.wants/a.automount': '[Automount]' }],
  ['a.swap', SWAP],
])('%s alerts while it is stopped, once it has been active', async (name, files) => {
  const { see, restart } = start();
  const [active, stopped] = [
    systemd({ [name]: 'loaded active waiting' }, files),
    systemd({}, files),
  ];
  expect([...(await see(stopped, 5)), ...(await see(active))]).toEqual([]);
  expect(await see(stopped, 5)).toEqual([
    `enabled-units warning: ${name} is enabled but stopped; start or disable it`,
  ]);
  restart();
  expect(await see(stopped)).toEqual([]);
  expect(await see(active)).toEqual([`enabled-units ok: ${name} is active`]);
});

test.each([
  ['disabled', 'a.timer', TIMER, systemd({})],
  ['masked', 'a.timer', TIMER, systemd({}, TIMER, { '/etc/systemd/system/a.timer': '/dev/null' })],
  ['uninstalled', 'a.timer', TIMER, systemd({}, {}, { [`${WANTS}/a.timer`]: '/lib/a.timer' })],
  [
    'meant to run once',
    'a.timer',
    TIMER,
    systemd({}, { [`${WANTS}/a.timer`]: 'RemainAfterElapse=no' }),
  ],
  [
    'removed from fstab',
    'a.swap',
    SWAP,
    systemd({}, { ...SWAP, '/etc/fstab': '#UUID=12-ab none swap sw' }),
  ],
])('a unit that was %s causes no alert', async (_, name, files, after) => {
  const { see } = start();
  await see(systemd({ [name]: 'loaded active waiting' }, files));
  expect(await see(after, 6)).toEqual([]);
});

test.each(['masked', 'not-found'])('a timer that fails by becoming %s is quiet', async (load) => {
  const { see } = start();
  await see(systemd({ 'a.timer': 'loaded active waiting' }, TIMER));
  const after = systemd({ 'a.timer': `${load} failed failed Result=resources` }, TIMER);
  expect(await see(after, 6)).toEqual([]);
});

test('a failed timer is one alert', async () => {
  const { see } = start();
  await see(systemd({ 'a.timer': 'loaded active waiting' }, TIMER));
  expect(
    await see(systemd({ 'a.timer': 'loaded failed failed Result=resources' }, TIMER), 6),
  ).toEqual(['failed-units warning: a.timer failed: result resources']);
});

test.each([{}, { 'a.timer': 'not-found failed failed' }])(
  'a deleted timer that is still enabled alerts: %j',
  async (units) => {
    const { see } = start();
    await see(systemd({ 'a.timer': 'loaded active waiting' }, TIMER));
    const deleted = systemd(units, {}, { [`${WANTS}/a.timer`]: '/etc/systemd/system/a.timer' });
    expect(await see(deleted, 5)).toEqual([
      expect.stringContaining('restore its deleted unit file'),
    ]);
  },
);
