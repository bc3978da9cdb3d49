import { expect, test } from 'vitest';
import type { Host } from '@/agent/collectors/host';
import stalePrograms from '@/packs/linux/collectors/stale_programs';
import { staleProgramsOf } from '@/packs/linux/systemd/restart-policy';
import { packParameters } from '../../support/pack-parameters';
import { collectWith, hostWith } from '../../support/recorded-host';
import { movingHost } from './moving-host';
import { watchedHost } from './watched-host';

const STATUS = '/var/lib/dpkg/status';
const mapping = (path: string, mode = 'r-xp') =>
  `7f1c2a400000-7f1c2a426000 ${mode} 00026000 fe:00 1311     ${path}\n`;
const OLD = mapping('/usr/lib/libssl.so.3 (deleted)');

interface Process {
  readonly maps?: string | { denied: true } | { error: string };
  readonly cgroup?: string;
  readonly namespace?: string;
  /** Properties by unit. */
  readonly units?: Record<string, string>;
  readonly changedMs?: number;
}

/** A systemd host with process 7, on which the agent is process 9. */
function hostRunning(process: Process = {}): Host {
  const { maps = OLD, cgroup = '/system.slice/app.service', namespace = 'host' } = process;
  const host = hostWith(
    {
      ...{ [STATUS]: '', '/run/systemd/system/.keep': '', '/proc/1/maps': '' },
      ...{ '/proc/7/maps': maps, '/proc/7/cgroup': `0::${cgroup}\n` },
      '/proc/7/stat': '7 (my app) S 1 7 7 0 -1',
      ...{ '/proc/9/maps': OLD, '/proc/9/cgroup': '0::/system.slice/own.service\n' },
    },
    { modified: { [STATUS]: process.changedMs ?? 1 } },
  );
  const links = { '/proc/self': '9', '/proc/self/ns/pid': 'host', '/proc/7/ns/pid': namespace };
  const shown = (unit: string) =>
    `Type=simple\nActiveState=active\nMainPID=7\n${process.units?.[unit] ?? 'Transient=no'}`;
  return {
    ...host,
    readLink: (path) => links[path],
    tryText: (path) => host.tryText(path.replace('/self/', '/9/')),
    async run(words) {
      const stdout = words.slice(words.indexOf('--') + 1).map(shown);
      return { is: 'ended', code: 0, stdout: stdout.join('\n\n'), stderr: '' };
    },
  };
}

async function found(host: Host, values = {}): Promise<string> {
  const { data } = Object(await collectWith(packParameters('linux', values), stalePrograms, host));
  return data.programs.map(({ name, fix }) => `${name} ${fix}`).join();
}

test.each([
  ['/usr/sbin/nginx (deleted)', true],
  ['/usr/lib64/libc.so.6;65f1a2b3 (deleted)', true],
  ['/lib/x86_64-linux-gnu/libz.so.1.2.11.dpkg-new (deleted)', true],
  ['/opt/my app/lib/libä.so (deleted)', true],
  ['/usr/lib/libssl.so.3', false],
  ['/memfd:doublemapper (deleted)', false],
  ['/dev/shm/x (deleted)', false],
  ['/dev/zero (deleted)', false],
  ['/SYSV00000000 (deleted)', false],
  ['/tmp/jna123.tmp (deleted)', false],
  ['/home/a/orcexec.Ab12Cd (deleted)', false],
  ['/opt/tomcat/temp/libnetty123.so (deleted)', false],
  ['/usr/local/app/#1311 (deleted)', false],
])('a mapping of %s is stale: %s', async (path, isStale) => {
  expect(await found(hostRunning({ maps: mapping(path) }))).toBe(
    isStale ? 'app.service restart' : '',
  );
});

const unit = (name: string, properties = 'Transient=no'): Process => ({
  cgroup: `/system.slice/${name}`,
  units: { [name]: properties },
});

test.each<[Process, string]>([
  [{ maps: mapping('/usr/lib/locale/locale-archive (deleted)', 'r--p') }, ''],
  [{ cgroup: '/user.slice/user-0.slice/session-4.scope' }, ''],
  [{ cgroup: '/user.slice/user-0.slice/user@0.service/app.slice/app.service' }, ''],
  [{ cgroup: '/system.slice/docker-12ab.scope' }, ''],
  [{ cgroup: '/machine.slice/systemd-nspawn@a.service/payload', namespace: 'other' }, ''],
  [{ cgroup: '/opsbro.slice/opsbro-update-j1.service' }, ''],
  [unit('ssh.service', 'MainPID=3'), ''],
  [unit('backup.service', 'Type=oneshot\nActiveState=activating'), ''],
  [{ namespace: 'other' }, 'app.service restart'],
  [{ cgroup: '/system.slice/systemd-udevd.service/udev' }, 'systemd-udevd.service restart'],
  [unit('ssh.service'), 'ssh.service restart'],
  [{ cgroup: '/outer/system.slice/docker.service' }, 'docker.service reboot'],
  [unit('docker.service'), 'docker.service reboot'],
  [unit('serial-getty@ttyS0.service'), 'serial-getty@ttyS0.service reboot'],
  [unit('systemd-networkd.service'), 'systemd-networkd.service reboot'],
  [unit('auditd.service', 'RefuseManualStop=yes'), 'auditd.service reboot'],
  [unit('app.service', 'BoundBy=srv.mount'), 'app.service reboot'],
  [{ cgroup: '/machine.slice/machine-qemu1.scope/libvirt' }, 'machine-qemu1.scope reboot'],
  [unit('app.service', 'TriggeredBy=app.timer'), 'app.service manual'],
  [unit('app.service', 'RequiredBy=own.service'), 'app.service manual'],
  [unit('own.service'), 'own.service manual'],
  [unit('run-r1.scope'), 'my app manual'],
])('the process %j is reported as "%s"', async (process, expected) => {
  expect(await found(hostRunning(process))).toBe(expected);
});

test.each([
  ['firewalld.service', ['code'], 'manual'],
  ['pvedaemon.service', ['code'], 'manual'],
  ['networkd-dispatcher.service', ['code', 'code'], 'manual'],
  ['firewalld.service', ['code', 'library'], 'reboot'],
  ['firewalld.service', ['library', 'code'], 'reboot'],
  ['app.service', ['code'], 'restart'],
])('%s with replaced %j is fixed by: %s', async (unit, kinds, fix) => {
  const processes = kinds.map((file, at) => {
    const startTicks = file === 'code' ? 1 : undefined;
    return { pid: String(at + 7), program: 'app', unit, file, startTicks };
  });
  const options = { excluded: [], signal: new AbortController().signal };
  expect(await staleProgramsOf(hostRunning(), processes, options)).toMatchObject([{ fix }]);
});

test('an excluded unit is never restarted', async () => {
  const values = { restart_excluded: ['app.service'] };
  expect(await found(hostRunning(), values)).toBe('app.service manual');
});

test('processes are scanned again only after a package change or a restart', async () => {
  const { host, moveTo } = movingHost(hostRunning({ maps: '' }));
  expect(await found(host)).toBe('');
  moveTo(hostRunning());
  expect(await found(host)).toBe('');
  moveTo(hostRunning({ changedMs: 2 }));
  expect(await found(host)).toBe('app.service restart');
  moveTo(hostRunning({ changedMs: 2, maps: '' }));
  expect(await found(host)).toBe('');
});

test.each([
  [1, 1],
  [2, 2],
])('a scan that timed out continues unless packages changed: %i', async (changedMs, reads) => {
  const timeout = new AbortController();
  const streamed: string[] = [];
  const watched = (base: Host): Host => ({
    ...base,
    stream(path) {
      streamed.push(path);
      if (path === '/proc/7/maps') timeout.abort();
      return base.stream(path);
    },
  });
  const { host, moveTo } = movingHost(watched(hostRunning()));
  const context = { host, parameters: packParameters('linux'), signal: timeout.signal };
  await expect(stalePrograms.collect(Object(context))).rejects.toThrow('aborted');
  moveTo(watched(hostRunning({ changedMs })));
  expect(await found(host)).toBe('app.service restart');
  expect(streamed.filter((path) => path === '/proc/1/maps')).toHaveLength(reads);
});

test('unreadable processes are never taken for current ones', async () => {
  const host = hostRunning({ maps: { denied: true } });
  expect(await collectWith(packParameters('linux'), stalePrograms, host)).toMatchObject({
    kind: 'missing-configuration',
  });
  expect(await found(hostRunning({ maps: { error: 'ESRCH' } }))).toBe('');
});

test('the check names a service at once, warns after ten minutes, and recovers after its restart', async () => {
  const { agent, see } = watchedHost('linux', [stalePrograms]);
  const report = () => agent.runner.report('linux.restart-required');
  expect(await see(hostRunning())).toEqual([]);
  expect(report()).toMatchObject({
    soft: { state: 'warning' },
    output: 'app.service still uses the old /usr/lib/libssl.so.3; restart it',
    items: [{ name: 'app.service' }],
  });
  await agent.collect(22);
  expect(report().state).toBe('warning');
  await see(hostRunning({ maps: '' }));
  expect(report()).toMatchObject({ state: 'ok', soft: null });
});

test('the agent lists its own service', async () => {
  const host = hostRunning({ maps: '' });
  const tryText = (path: string) => host.tryText(path)?.replace('own.', 'opsbro-agent.');
  expect(await found({ ...host, tryText })).toBe('opsbro-agent.service manual');
});

test('a guess is shown and does not alert', async () => {
  const { agent, see } = watchedHost('linux', []);
  const programs = [{ name: 'app.service', file: '/usr/six.py', fix: 'restart', guessed: true }];
  agent.data.stale_programs = { programs, unreadable: 0 };
  expect(await see(hostWith({}), 25)).toEqual([]);
  expect(agent.runner.report('restart-required').items[0].output).toContain(
    'may use the old /usr/six.py',
  );
});

test('the warning ends with its process, although the service is then missing', async () => {
  const { agent, see } = watchedHost('linux', [stalePrograms]);
  const units = { running: 1, causes: {}, deleted_units: [], declared_services: ['app.service'] };
  agent.data.systemd_units = { ...units, daemons: [{ name: 'app.service', kind: 'supervised' }] };
  expect(await see(hostRunning(), 25)).toEqual([expect.stringContaining('still uses')]);
  agent.data.systemd_units = { ...units, daemons: [] };
  expect(await see(hostRunning())).toEqual(['services critical: app.service is not running']);
  expect(await see(hostRunning({ maps: '' }))).toEqual([
    'restart-required ok: app.service uses no replaced files',
  ]);
});
