// Covers: agent/patching
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { canRunHosts } from './support/can-run-hosts';
import { debianRoot } from './support/debian-root';
import { mountRoot } from './support/host';
import { otherRoot } from './support/other-root';
import { PackageArchive } from './support/package-archive';
import { RpmArchive } from './support/rpm-archive';
import { must, run } from './support/run';
import { unmountRoot } from './support/unmount-root';

/** A root with the agent. Each script runs in new mount and network namespaces. */
async function openRoot(lower: string) {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-patch-'));
  const root = await mountRoot(directory, lower);
  cpSync(inject('agentDirectory'), join(root, 'opt/agent'), {
    recursive: true,
    filter: (path) => !path.endsWith('.gz'),
  });
  cpSync(process.execPath, join(root, 'usr/local/bin/node'));
  const sh = (script: string) =>
    run(
      'unshare',
      [
        '--mount',
        '--net',
        'chroot',
        root,
        'env',
        '-i',
        'HOME=/root',
        'PATH=/usr/local/bin:/usr/sbin:/usr/bin',
        'sh',
        '-e',
      ],
      `mount -t proc proc /proc\nopsbro() { node /opt/agent/opsbro.mjs "$@"; }\n${script}`,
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

describe.skipIf(!canRunHosts)('updates with apt', () => {
  let host: Awaited<ReturnType<typeof openRoot>>;
  let main: PackageArchive;
  let security: PackageArchive;
  const versionOf = async (name: string) =>
    (await host.sh(`dpkg-query -W ${name} | cut -f2`)).output.trim();

  beforeAll(async () => {
    host = await openRoot(await debianRoot('systemd'));
    const archive = (name: string) =>
      PackageArchive.open(join(host.root, 'srv', name), join(host.directory, name));
    [main, security] = [await archive('main'), await archive('debian-security')];
    for (const name of ['tool', 'library', 'held', 'pinned', 'asks']) await main.publish(name, '1');
    await main.publish('conf', '1', { conffile: 'one\n' });
    await security.publish('ssl', '1');
    const sources = ['main', 'debian-security'].map(
      (name) => `deb [trusted=yes] copy:/srv/${name} ./\n`,
    );
    writeFileSync(join(host.root, 'etc/apt/sources.list'), sources.join(''));
    const { code, output } =
      await host.sh(`apt-get update; apt-get install -y tool library held pinned asks conf ssl
      apt-mark hold held; apt-mark auto library; echo edited >/etc/conf.conf
      printf 'Package: pinned\\nPin: version 1\\nPin-Priority: 1001\\n' >/etc/apt/preferences`);
    expect(code, output).toBe(0);
    for (const name of ['library', 'held', 'pinned']) await main.publish(name, '2');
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
    expect(json.message).toBe('Updated 1 package. Held: held. Not installed: absent, tool-, too..');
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
    expect((await host.opsbro('apply --all')).json).toMatchObject({
      outcome: 'current',
      message: 'Nothing to update. Held: held.',
    });
  });

  test('an update that would remove a package, and a missing repository, are refused', async () => {
    await main.publish('tool', '3', { control: 'Conflicts: conf\n' });
    expect((await host.opsbro('apply --all')).json.message).toMatch(/would remove packages/);
    const missing = 'mount -t tmpfs none /srv/main';
    expect((await host.opsbro('apply --all', missing)).json.message).toMatch(
      /repository is unavailable/,
    );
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

describe.skipIf(!canRunHosts)('updates with dnf', () => {
  let host: Awaited<ReturnType<typeof openRoot>>;

  beforeAll(async () => {
    host = await openRoot(await otherRoot());
    const archive = await RpmArchive.open(host.root);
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

  test('security, named and all updates change exactly their packages', async () => {
    expect((await host.opsbro('apply --security --download-only')).json.outcome).toBe('downloaded');
    const { json: listed } = await host.opsbro('list');
    expect(listed[0]).toEqual({ name: 'ssl', installed: '1-1', candidate: '2-1', security: true });
    expect((await host.opsbro('apply --security --skip-refresh')).json).toMatchObject({
      packages: [{ name: 'ssl', from: '1-1', to: '2-1' }],
      rebootReasons: [],
    });
    expect((await host.opsbro('apply tool excluded absent')).json.message).toBe(
      'Updated 1 package. Held: excluded. Not installed: absent.',
    );
    expect((await host.opsbro('apply --all')).json).toMatchObject({
      packages: [{ name: 'glibc' }],
      rebootReasons: ['glibc was updated'],
    });
  });

  test('a held lock and a missing repository give clear results', async () => {
    const hold =
      'sleep 20 >/dev/null 2>&1 & printf $! >/var/cache/dnf/metadata_lock.pid; trap "kill $!" EXIT';
    expect((await host.opsbro('apply --all --lock-wait 0', hold)).json.message).toMatch(
      /holds the lock/,
    );
    const missing = 'mount -t tmpfs none /srv/rpm';
    expect((await host.opsbro('apply --all', missing)).json.message).toMatch(
      /repository is unavailable/,
    );
  });
});
