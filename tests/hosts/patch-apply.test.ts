// Covers: agent/patching, agent/cli/commands/patch, packs/linux

import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { SHORT_RUN_FLAGS } from '../support/short-run-flags';
import { canRunHosts } from './support/can-run-hosts';
import { debianRoot } from './support/debian-root';
import { mountRoot, sh, startHost, type TestHost } from './support/host';
import { type Network, openNetwork } from './support/network';
import { newerRoot, otherRoot } from './support/other-root';
import { PackageArchive } from './support/package-archive';
import { RpmArchive } from './support/rpm-archive';
import { must, run } from './support/run';
import { copySmallAgent } from './support/small-agent';
import { unmountRoot } from './support/unmount-root';

const COLLECTORS = ['package_updates', 'packages', 'reboot', 'stale_programs'].map(
  (name) => `linux/collectors/${name}.mjs`,
);

/** A root with the agent. Each script runs in new mount, network and PID namespaces. */
async function openRoot(lower: string) {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-patch-'));
  const root = await mountRoot(directory, lower);
  await copySmallAgent(join(root, 'opt/agent'), COLLECTORS);
  cpSync(process.execPath, join(root, 'usr/local/bin/node'));
  const sh = (script: string) =>
    run(
      'unshare',
      [
        '--mount',
        '--net',
        '--pid',
        '--fork',
        'chroot',
        root,
        'env',
        '-i',
        'HOME=/root',
        'PATH=/usr/local/bin:/usr/sbin:/usr/bin',
        'sh',
        '-e',
      ],
      `mount -t proc proc /proc\nopsbro() { node ${SHORT_RUN_FLAGS.join(' ')} /opt/agent/opsbro.mjs "$@"; }\n${script}`,
    );
  return {
    ...{ root, directory, sh },
    read: (path: string) => readFileSync(join(root, path), 'utf8'),
    /** @param before commands in the same namespaces */
    async opsbro(words: string, before = '') {
      const { code, output } = await sh(`${before}\nopsbro patch ${words} --json >/root/result`);
      const text = readFileSync(join(root, 'root/result'), 'utf8');
      if (text === '') throw new Error(output);
      return { code, output, json: JSON.parse(text) };
    },
    async close() {
      await unmountRoot(root);
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

function unapplied(name: string, reason: RegExp) {
  return { name, reason: expect.stringMatching(reason) };
}

describe.skipIf(!canRunHosts)('updates with apt', () => {
  let host: Awaited<ReturnType<typeof openRoot>>;
  let main: PackageArchive;
  let security: PackageArchive;
  const versionOf = async (name: string) =>
    (await host.sh(`dpkg-query -W ${name} | cut -f2`)).output.trim();

  beforeAll(async () => {
    host = await openRoot(await debianRoot('systemd'));
    // Debian's keys sign nothing here, and apt would convert each of them at every refresh.
    await host.sh('rm /etc/apt/trusted.gpg.d/*');
    const archive = (name: string) =>
      PackageArchive.open(join(host.root, 'srv', name), join(host.directory, name));
    [main, security] = [await archive('main'), await archive('debian-security')];
    for (const name of ['tool', 'library', 'held', 'pinned', 'phased', 'asks', 'agent', 'plain'])
      await main.publish(name, '1');
    await main.publish('conf', '1', { conffile: 'one\n' });
    await security.publish('ssl', '1');
    const sources = ['main', 'debian-security'].map(
      (name) => `deb [trusted=yes] copy:/srv/${name} ./\n`,
    );
    writeFileSync(join(host.root, 'etc/apt/sources.list'), sources.join(''));
    const { code, output } =
      await host.sh(`apt-get update; apt-get install -y tool library held pinned phased asks agent plain conf ssl
      echo 0123456789abcdef0123456789abcdef >/etc/machine-id
      apt-mark hold held; apt-mark auto library; echo edited >/etc/conf.conf
      printf 'Package: pinned\\nPin: version 1\\nPin-Priority: 1001\\n' >/etc/apt/preferences`);
    expect(code, output).toBe(0);
    for (const name of ['library', 'held', 'pinned']) await main.publish(name, '2');
    await main.publish('phased', '2', { control: 'Phased-Update-Percentage: 0\n' });
    await main.publish('tool', '2', { control: 'Depends: library\n' });
    await main.publish('conf', '2', { conffile: 'two\n' });
    await security.publish('ssl', '2', { postinst: 'touch /run/reboot-required' });
  });
  afterAll(async () => {
    for (const resource of [main, security, host]) await resource?.close();
  });

  test('a download changes nothing, and the pending updates are listed without a server', async () => {
    const { json } = await host.opsbro('apply --all --download-only');
    expect(json.outcome).toBe('downloaded');
    expect(await versionOf('tool')).toBe('1');
    const listed = await host.opsbro('list');
    expect(listed.json[0]).toEqual({ name: 'ssl', installed: '1', candidate: '2', security: true });
    expect(listed.json.map(({ name }) => name)).not.toContain('held');
  });

  test('security updates leave other packages alone, and report the reboot', async () => {
    expect((await host.opsbro('apply --security')).json).toMatchObject({
      outcome: 'updated',
      packages: [{ name: 'ssl', from: '1', to: '2' }],
      rebootReasons: ['/run/reboot-required exists'],
    });
  });

  test('a name only updates an installed package, and does not mark it as manual', async () => {
    await main.publish('absent', '1');
    const { json } = await host.opsbro('apply library absent held tool- too.');
    expect(json.packages).toEqual([{ name: 'library', from: '1', to: '2' }]);
    expect(json.message).toBe(
      'Updated 1 package. Not updated: held. Not installed: absent, tool-, too..',
    );
    expect(json.absent).toEqual(['absent', 'tool-', 'too.']);
    expect((await host.sh('apt-mark showauto')).output).toContain('library');
  });

  test('a held lock and a full disk give clear results and change nothing', async () => {
    const hold = `printf 'use Fcntl; open F, ">", "/var/lib/dpkg/lock-frontend"; $l = pack("ssx4qqix4", F_WRLCK, 0, 0, 0, 0);
      fcntl(F, F_SETLK, $l) or die; open G, ">", "/root/locked"; sleep 120' >/root/lock.pl
      perl /root/lock.pl >/dev/null 2>&1 & trap "kill $!" EXIT
      until [ -e /root/locked ]; do sleep 0.1; done`;
    const locked = await host.opsbro('apply tool --lock-wait 2', hold);
    expect(locked).toMatchObject({
      code: 1,
      json: { outcome: 'failed', message: expect.stringContaining('holds the lock') },
    });
    const fill =
      'mount -t tmpfs -o size=8k none /var/cache/apt/archives; head -c 1M /dev/zero >/var/cache/apt/archives/full || :';
    expect((await host.opsbro('apply tool --skip-refresh', fill)).json.message).toMatch(
      /^The disk is full/,
    );
    expect(await versionOf('tool')).toBe('1');
  });

  test('all updates keep held and pinned packages and edited files', async () => {
    const { json } = await host.opsbro('apply --all');
    expect(json.packages.map(({ name }) => name)).toEqual(['conf', 'tool']);
    expect(host.read('etc/conf.conf')).toBe('edited\n');
    expect(await host.opsbro('apply --all')).toMatchObject({
      code: 1,
      json: {
        ...{ outcome: 'current', stale: [], restarted: [] },
        unapplied: [
          unapplied('held', /^Held/),
          unapplied('phased', /^Phased/),
          unapplied('pinned', /^Pinned below 2/),
        ],
      },
    });
  });

  test('a download names the security updates that cannot be installed', async () => {
    const names = ['a-held', 'b-kept', 'c-broken', 'd-pinned', 'e-fine'];
    for (const name of names) await security.publish(name, '1');
    await main.publish('user', '1', { control: 'Depends: b-kept (= 1)\n' });
    await host.sh(`apt-get update; apt-get install -y user ${names.join(' ')}; apt-mark hold user a-held
      printf 'Package: d-pinned\\nPin: version 2\\nPin-Priority: -1\\n' >/etc/apt/preferences.d/d`);
    for (const name of names)
      await security.publish(name, '2', { control: name === 'c-broken' ? 'Depends: x\n' : '' });
    const { code, json } = await host.opsbro('apply --security --download-only');
    const allowed = await host.opsbro('apply --security --download-only --allow-incomplete');
    await host.sh(`dpkg --purge --force-hold user ${names.join(' ')}`);
    expect(json).toMatchObject({ outcome: 'downloaded', packages: [{ name: 'e-fine' }] });
    expect(json.unapplied).toEqual([
      unapplied('a-held', /^Held/),
      unapplied('b-kept', /^Kept back/),
      unapplied('c-broken', /^Kept back/),
      unapplied('d-pinned', /^Pinned/),
    ]);
    expect(code).toBe(1);
    expect(allowed).toMatchObject({ code: 0, json: { unapplied: json.unapplied } });
  });

  test('a new kernel needs room in /boot, and only unused kernels make way for it', async () => {
    const image = (n: number) => `linux-image-6.1.0-${n}-amd64`;
    for (const n of [1, 2, 3, 4]) await main.publish(image(n), `6.1.${n}`);
    await main.publish('unused', '1');
    await main.publish('linux-image-amd64', '3', { control: `Depends: ${image(3)}\n` });
    await host.sh(`apt-get update; apt-get install -y linux-image-amd64 unused ${image(1)} ${image(2)}
      apt-mark auto unused ${image(2)}`);
    await main.publish('linux-image-amd64', '4', { control: `Depends: ${image(4)}\n` });
    const boot = `mount -t tmpfs -o size=7m none /boot
      for n in 1 2 3; do head -c 2M /dev/zero >/boot/initrd.img-6.1.0-$n-amd64; done`;
    const download = 'apply linux-image-amd64 --download-only';
    expect((await host.opsbro(download, boot)).json).toMatchObject({
      outcome: 'failed',
      message: expect.stringMatching(/needs about 3 MiB in \/boot.*apt-get purge/),
    });
    const marked = `${boot}; apt-mark auto ${image(1)}`;
    expect((await host.opsbro(download, marked)).json.outcome).toBe('downloaded');
    expect(await versionOf(image(1))).toBe('6.1.1');
    expect((await host.opsbro('apply linux-image-amd64 --skip-refresh', boot)).json.message).toBe(
      `Updated 2 packages. Removed unused ${image(1)}.`,
    );
    expect(await Promise.all([image(1), image(2), 'unused'].map(versionOf))).toEqual([
      expect.stringContaining('no packages'),
      '6.1.2',
      '1',
    ]);
  });

  test('an update that would remove a package, and a missing repository, are refused', async () => {
    await main.publish('tool', '3', { control: 'Conflicts: conf\n' });
    expect((await host.opsbro('apply --all')).json.message).toMatch(/would remove packages/);
    const missing = 'mount -t tmpfs none /srv/main';
    expect((await host.opsbro('apply --all', missing)).json.message).toMatch(
      /repository is unavailable/,
    );
    expect((await host.opsbro('list')).output).toMatch(/last refresh .* failed/);
    expect((await host.opsbro('list', 'opsbro patch refresh')).output).not.toMatch(/missing/);
  });

  test("an update that removes the agent's own packs is still scanned afterwards", async () => {
    await main.publish('agent', '2', { postinst: 'mount -t tmpfs none /opt/agent/packs' });
    expect((await host.opsbro('apply agent')).json).toMatchObject({
      outcome: 'updated',
      stale: [],
    });
  });

  test.each([
    ['syntax', 'a: ['],
    ['list', '- a'],
    ['type', 'packs: {}'],
    ['missing', 'packs: /nowhere'],
    ['file', 'packs: /etc/passwd'],
  ])('an unusable configuration (%s) prevents only the scan', async (_, text) => {
    await main.publish('plain', String(Number(await versionOf('plain')) + 1));
    const configure = `export OPSBRO_CONFIG=/root/agent.yaml; (umask 077; echo '${text}' >$OPSBRO_CONFIG)`;
    expect((await host.opsbro('apply plain', configure)).json).toMatchObject({
      outcome: 'updated',
      stale: [{ name: expect.stringMatching(/^unknown/) }],
    });
  });

  test('success without a new version is a failure', async () => {
    await main.publish('library', '3');
    const fake = `echo 'Dir::Bin::dpkg "/bin/true";' >/etc/apt/apt.conf.d/fake`;
    const { json } = await host.opsbro('apply library', fake);
    rmSync(join(host.root, 'etc/apt/apt.conf.d/fake'));
    expect(json).toMatchObject({
      outcome: 'failed',
      message: expect.stringContaining('library did not change'),
    });
  });

  test('a package that prompts fails at once, and is not taken for current afterwards', async () => {
    await main.publish('asks', '2', { postinst: 'echo Continue?; read answer </dev/tty' });
    const { json, output } = await host.opsbro('apply asks');
    expect(json).toMatchObject({
      outcome: 'failed',
      message: expect.stringContaining('asked a question'),
    });
    expect(output).toContain('Continue?');
    expect((await host.opsbro('apply asks')).json.message).toMatch(
      /installation of asks is incomplete/,
    );
  });
});

describe.skipIf(!canRunHosts).each([
  [4, otherRoot],
  [5, newerRoot],
])('updates with dnf %i', (version, lower) => {
  let host: Awaited<ReturnType<typeof openRoot>>;
  let archive: RpmArchive;

  beforeAll(async () => {
    host = await openRoot(await lower());
    archive = await RpmArchive.open(host.root);
    const names = ['tool', 'excluded', 'glibc', 'ssl'];
    for (const name of names) await archive.publish(name, '1');
    writeFileSync(join(host.root, 'etc/site.key'), await archive.key());
    const repository = `[site]\nname=site\nbaseurl=${archive.url}\ngpgcheck=1\ngpgkey=file:///etc/site.key\n`;
    writeFileSync(join(host.root, 'etc/yum.repos.d/site.repo'), repository);
    mkdirSync(join(host.root, 'etc/dnf/vars'), { recursive: true });
    const { code, output } =
      await host.sh(`echo 12 >/etc/dnf/vars/releasever; dnf -y install ${names.join(' ')}
      printf '[main]\\nexcludepkgs=excluded\\n' >/etc/dnf/dnf.conf`);
    expect(code, output).toBe(0);
    for (const name of names) await archive.publish(name, '2');
    const item =
      '<package name="ssl" version="2" release="1" epoch="0" arch="noarch"><filename>ssl.rpm</filename></package>';
    writeFileSync(
      join(host.root, 'root/updateinfo.xml'),
      `<updates><update type="security" status="final"><id>SITE-1</id><pkglist><collection>${item}</collection></pkglist></update></updates>`,
    );
    await must('chroot', host.root, 'modifyrepo_c', '/root/updateinfo.xml', '/srv/rpm/repodata');
  });
  afterAll(() => host?.close());

  test('the inventory lists the packages, without the signing key', async () => {
    const { output } = await host.sh('opsbro collectors run packages --json');
    expect(JSON.parse(output).data.facts.installed).toEqual(
      ['excluded', 'glibc', 'ssl', 'tool'].map((name) => `${name} 1-1`),
    );
  });

  test('security, named and all updates change exactly their packages', async () => {
    expect((await host.opsbro('apply --security --download-only')).json.outcome).toBe('downloaded');
    const { json: listed } = await host.opsbro('list');
    expect(listed[0]).toEqual({ name: 'ssl', installed: '1-1', candidate: '2-1', security: true });
    expect((await host.opsbro('apply --security --skip-refresh')).json).toMatchObject({
      packages: [{ name: 'ssl', from: '1-1', to: '2-1' }],
      rebootReasons: [],
    });
    expect((await host.opsbro('apply tool excluded absent')).json.message).toBe(
      'Updated 1 package. Not updated: excluded. Not installed: absent.',
    );
    expect((await host.opsbro('apply --all')).json).toMatchObject({
      packages: [{ name: 'glibc' }],
      rebootReasons: ['glibc was updated'],
    });
  });

  test('a package that another replaces is an update', async () => {
    await archive.publish('libc-next', '1', 'Obsoletes: glibc < 3\n');
    expect((await host.opsbro('apply --all --download-only')).json.outcome).toBe('downloaded');
    expect((await host.opsbro('list')).json).toEqual([
      { name: 'glibc', installed: '2-1', candidate: '1-1', security: false },
    ]);
    expect((await host.opsbro('apply --all')).json).toMatchObject({
      outcome: 'updated',
      packages: [{ name: 'libc-next' }],
    });
  });

  test('unresolvable updates and missing advisories are named before installing', async () => {
    await archive.publish('tool', '3', 'Requires: nothing\n');
    await archive.publish('ssl', '3');
    const best = 'echo best=1 >>/etc/dnf/dnf.conf';
    expect(await host.opsbro('apply --all --download-only', best)).toMatchObject({
      code: 1,
      json: {
        ...{ outcome: 'downloaded', packages: [{ name: 'ssl' }] },
        unapplied: [unapplied('excluded', /^Held/), unapplied('tool', /nothing provides nothing/)],
      },
    });
    expect(await host.opsbro('apply --security --skip-refresh')).toMatchObject({
      code: 1,
      json: { outcome: 'current', unapplied: [unapplied('site', /^No advisories/)] },
    });
  });

  test('a dnf that waits for its lock, as version 5 does, is stopped', async () => {
    const waits = `mount -t tmpfs none /usr/local/sbin; cd /usr/local/sbin
      printf '#!/bin/sh\\necho Waiting for a lock on the system repository. >&2; sleep 20' >dnf; chmod +x dnf`;
    const { json } = await host.opsbro('apply --all --lock-wait 0', waits);
    expect(json.message).toMatch(/holds the lock/);
  });

  test('a held lock and a missing repository give clear results', async () => {
    const hold =
      version === 4
        ? 'sleep 20 >/dev/null 2>&1 & printf $! >/var/cache/dnf/metadata_lock.pid; trap "kill $!" EXIT'
        : 'sleep 60 | dnf remove tool >/root/asked 2>&1 & until grep -q "Is this ok" /root/asked; do sleep 0.2; done';
    expect((await host.opsbro('apply --all --lock-wait 0', hold)).json.message).toMatch(
      /holds the lock/,
    );
    const missing = 'mount -t tmpfs none /srv/rpm';
    expect((await host.opsbro('apply --all', missing)).json.message).toMatch(
      /repository is unavailable/,
    );
  });
});

describe.skipIf(!canRunHosts)('restarts with systemd', () => {
  const OPSBRO = 'node /opt/agent/opsbro.mjs';
  /** As an update does it. */
  const REPLACE_LIBC =
    'cd /usr/lib/*-linux-gnu; cp -p libc.so.6 new; mv new libc.so.6; touch /var/lib/dpkg/status';
  let network: Network;
  let host: TestHost;

  const apply = async (flags = '') =>
    JSON.parse(
      await sh(host, `${OPSBRO} patch apply --all --skip-refresh --json ${flags} 2>/tmp/log || :`),
    );
  const scan = async () =>
    JSON.parse(await sh(host, `${OPSBRO} collectors run stale_programs --json`)).data.facts;
  const pidOf = (unit: string) => sh(host, `systemctl show --value -p MainPID ${unit}`);

  beforeAll(async () => {
    network = await openNetwork(167);
    host = await startHost({ network, name: 'restarts', kind: 'balancer' });
    await copySmallAgent(join(host.root, 'opt/agent'), COLLECTORS);
    await sh(
      host,
      `set -e; rm -f /var/lib/apt/lists/*_*; cd /etc/systemd/system
      printf '[Service]\\nRestart=always\\nUser=nobody\\nProtectSystem=strict\\nExecStart=sh -c "test ! -e /srv/broken && exec sleep 1d"' >app.service
      printf '[Service]\\nExecStart=sleep 1d' | tee runtime.service >docker.service
      printf '\\n[Unit]\\nRequires=runtime.service' >>docker.service
      systemctl start app docker dbus; systemd-run --unit=batch sleep 1d
      # An earlier crash is not a failed restart.
      systemctl kill app
      ${OPSBRO} agent service-install; systemctl start opsbro-agent
      ${OPSBRO} agent wait-initialized --timeout 300`,
    );
  });
  afterAll(async () => {
    await host?.[Symbol.asyncDispose]();
    await network?.[Symbol.asyncDispose]();
  });

  test('a service with a replaced Perl module is named by the sandboxed agent, and restarted', async () => {
    await sh(
      host,
      `set -e; mkdir -p /usr/share/perl5; cd /usr/share/perl5; echo '1;' >Site.pm
      echo 'use Site; sleep' >/srv/script.pl
      printf '[Service]\\nUser=nobody\\nPrivateTmp=yes\\nExecStart=perl /srv/script.pl' >/etc/systemd/system/script.service
      systemctl start script; sleep 0.5; cp -p Site.pm new; mv new Site.pm; touch /var/lib/dpkg/status`,
    );
    expect((await scan()).programs).toEqual([
      { name: 'script.service', file: '/usr/share/perl5/Site.pm', fix: 'restart' },
    ]);
    expect(await apply('--restart')).toMatchObject({ restarted: ['script.service'], stale: [] });
    await sh(host, 'systemctl stop script');
  });

  test('the sandboxed agent names stale services, and a run restarts those that it safely can', async () => {
    await sh(host, REPLACE_LIBC);
    const names = (await scan()).programs.map(({ name }) => name);
    expect(names).toEqual(expect.arrayContaining(['app.service', 'dbus.service', 'systemd']));
    expect(names).toContain('opsbro-agent.service');
    expect(
      await sh(
        host,
        'grep NoNewPrivs /proc/$(systemctl show --value -p MainPID opsbro-agent)/status',
      ),
    ).toMatch(/1$/);
    const untouched = () => Promise.all(['dbus', 'docker', 'runtime', 'batch'].map(pidOf));
    const before = await untouched();
    const result = await apply('--restart');
    expect(result).toMatchObject({ outcome: 'current', unapplied: [] });
    expect(result.restarted).toEqual(expect.arrayContaining(['systemd', 'app.service']));
    expect(result.restarted.at(-1)).toBe('opsbro-agent.service');
    expect(result.stale.filter(({ isRestartable }) => isRestartable)).toEqual([]);
    expect(result.stale).toContainEqual({ name: 'batch.service', isRestartable: false });
    for (const name of ['dbus', 'docker', 'runtime'])
      expect(result.rebootReasons).toContain(`${name}.service uses replaced files`);
    expect(await untouched()).toEqual(before);
  });

  test('a service that does not come back fails the job, and ends the restarts', async () => {
    await sh(host, `touch /srv/broken; ${REPLACE_LIBC}`);
    expect(await apply('--restart')).toMatchObject({
      outcome: 'failed',
      message: expect.stringMatching(/^app\.service failed to restart/),
      restarted: ['systemd'],
    });
  });
});
