// Covers: agent/compliance
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { packageInstalled } from '@/agent/compliance/rule-types/package';
import { repository } from '@/agent/compliance/rule-types/repository';
import { service } from '@/agent/compliance/rule-types/service';
import { systemdTimer } from '@/agent/compliance/rule-types/systemd-timer';
import { runProgram } from '../agent/compliance/run-program';
import { canRunHosts } from './support/can-run-hosts';
import { debianRoot, type RootKind } from './support/debian-root';
import { mountRoot, startHost, type TestHost } from './support/host';
import { type Network, openNetwork } from './support/network';
import { PackageArchive } from './support/package-archive';
import { rulesOn } from './support/rules-on';
import { run } from './support/run';

describe.skipIf(!canRunHosts)('apt of a real Debian', () => {
  let directory: string;
  let root: string;
  let archive: PackageArchive;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'opsbro-apt-'));
    root = await mountRoot(directory, await debianRoot('systemd'));
    // The Debian archive is unreachable from here.
    writeFileSync(join(root, 'etc/apt/sources.list'), '');
    archive = await PackageArchive.open(join(root, 'srv/site'), join(directory, 'gpg'));
    await archive.publish('site-tool', '1.0');
  });
  afterAll(async () => {
    await archive?.close();
    await run('umount', [root]);
    rmSync(directory, { recursive: true, force: true });
  });

  test('installs, upgrades and removes packages from a repository declared in rules', async () => {
    const mend = rulesOn(root, (words, ms) => runProgram(['chroot', root, ...words], ms));
    const source = { name: 'site', url: 'file:///srv/site', suite: './', key: await archive.key() };
    const packages = ['site-tool'];
    expect(await mend(repository, source)).toEqual([]);
    expect(await mend(packageInstalled, { packages })).toEqual([]);

    await archive.publish('site-tool', '1.10');
    expect(await mend(packageInstalled, { packages, at_least: '1.9' })).toEqual([]);
    expect(await mend(packageInstalled, { packages, at_least: '1.11' })).toMatchObject([
      { expected: '1.11 or newer', found: 'installed, 1.10' },
    ]);
    expect(await mend(packageInstalled, { packages, installed: false })).toEqual([]);
  });
});

const SLEEP = '/bin/sleep 1000';
/** A service definition for each init system. */
const SERVICES: Record<RootKind, readonly [path: string, text: string]> = {
  systemd: [
    'etc/systemd/system/demo.service',
    `[Service]\nExecStart=${SLEEP}\n[Install]\nWantedBy=multi-user.target\n`,
  ],
  openrc: [
    'etc/init.d/demo',
    '#!/sbin/openrc-run\ncommand=/bin/sleep\ncommand_args=1000\ncommand_background=yes\npidfile=/run/demo.pid\n',
  ],
  init: [
    'etc/init.d/demo',
    `#!/bin/sh
### BEGIN INIT INFO
# Provides: demo
# Required-Start:
# Required-Stop:
# Default-Start: 2 3 4 5
# Default-Stop: 0 1 6
### END INIT INFO
case $1 in
start) start-stop-daemon --start --background --make-pidfile --pidfile /run/demo.pid --exec ${SLEEP.replace(' ', ' -- ')} ;;
stop) start-stop-daemon --stop --pidfile /run/demo.pid --remove-pidfile ;;
status) start-stop-daemon --status --pidfile /run/demo.pid ;;
esac
`,
  ],
};

describe.skipIf(!canRunHosts).each([
  { kind: 'systemd', id: 231 },
  { kind: 'openrc', id: 232 },
  { kind: 'init', id: 233 },
] as const)('services of $kind', ({ kind, id }) => {
  let network: Network;
  let host: TestHost;
  let mend: ReturnType<typeof rulesOn>;

  beforeAll(async () => {
    network = await openNetwork(id);
    host = await startHost({ network, name: `h-${id}`, kind, hasNode: false });
    const [path, text] = SERVICES[kind];
    writeFileSync(join(host.root, path), text, { mode: 0o755 });
    mend = rulesOn(`/proc/${host.leader()}/root`, async (words) => {
      const quoted = words.map((word) => `'${word.replaceAll("'", "'\\''")}'`);
      const { code, output } = await host.sh(quoted.join(' '));
      return { is: 'ended', code, stdout: output, stderr: '' };
    });
  });
  afterAll(async () => {
    await host?.[Symbol.asyncDispose]();
    await network?.[Symbol.asyncDispose]();
  });

  test('are started, stopped, enabled and disabled by rules', async () => {
    for (const is of [true, false, true]) {
      expect(await mend(service, { service: 'demo', running: is, enabled: is })).toEqual([]);
    }
  });

  if (kind !== 'systemd') return;
  test('a timer is created, started and removed', async () => {
    const timer = { name: 'nightly', on_calendar: '02:30', command: '/bin/true' };
    expect(await mend(systemdTimer, timer)).toEqual([]);
    expect((await host.sh('systemctl list-timers --all')).output).toContain('nightly.service');
    expect(await mend(systemdTimer, { name: 'nightly', present: false })).toEqual([]);
  });
});
