// Covers: agent/compliance
import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from 'vitest';
import { packageInstalled } from '@/agent/compliance/rule-types/package';
import { repository } from '@/agent/compliance/rule-types/repository';
import { runProgram } from '../agent/compliance/run-program';
import { canRunHosts } from './support/can-run-hosts';
import { mountRoot } from './support/host';
import { newerRoot, otherRoot } from './support/other-root';
import { PacmanArchive } from './support/pacman-archive';
import { RpmArchive } from './support/rpm-archive';
import { rulesOn } from './support/rules-on';
import { must } from './support/run';
import { unmountRoot } from './support/unmount-root';

const MANAGERS = ['dnf', 'zypper', 'pacman'] as const;

describe.skipIf(!canRunHosts)('the package managers of other distributions', () => {
  let directory: string;
  let root: string;
  async function mount(lower: typeof otherRoot): Promise<void> {
    directory = mkdtempSync(join(tmpdir(), 'opsbro-packages-'));
    root = await mountRoot(directory, await lower());
    // A command may name a file by its path outside the root.
    mkdirSync(join(root, directory), { recursive: true });
    symlinkSync('/', join(root, root));
    // As on Fedora 45.
    if (lower === newerRoot)
      appendFileSync(join(root, 'etc/rpm/macros'), '%_pkgverify_level all\n');
    mkdirSync(join(root, 'etc/dnf/vars'), { recursive: true });
    writeFileSync(join(root, 'etc/dnf/vars/releasever'), '12\n');
  }
  afterEach(async () => {
    await unmountRoot(root);
    rmSync(directory, { recursive: true, force: true });
  });

  /** Makes this the only package manager on the host. */
  function rulesWith(name: (typeof MANAGERS)[number]) {
    for (const other of MANAGERS) {
      if (other !== name) rmSync(join(root, 'usr/bin', other), { force: true });
    }
    const words = ['chroot', root, 'env', 'HOME=/root'];
    return rulesOn(root, (more, ms) => runProgram([...words, ...more], ms));
  }

  async function packagesAreKept(
    mend: ReturnType<typeof rulesOn>,
    publish: (name: string, version: string) => Promise<void>,
  ) {
    const packages = ['site-tool'];
    expect(await mend(packageInstalled, { packages })).toEqual([]);
    await publish('site-tool', '1.10');
    expect(await mend(packageInstalled, { packages, at_least: '1.9' })).toEqual([]);
    expect(await mend(packageInstalled, { packages, at_least: '1.11' })).toMatchObject([
      { expected: '1.11 or newer', found: expect.stringContaining('1.10-1') },
    ]);
    expect(await mend(packageInstalled, { packages, installed: false })).toEqual([]);
  }

  test.each([
    ['dnf 4', 'dnf', otherRoot],
    ['dnf 5', 'dnf', newerRoot],
    ['zypper', 'zypper', otherRoot],
  ] as const)(
    '%s installs, upgrades and removes packages from a signed repository declared in rules',
    async (title, name, lower) => {
      await mount(lower);
      const archive = await RpmArchive.open(root);
      await archive.publish('site-base', '1.0');
      await archive.publish('site-tool', '1.0');
      const mend = rulesWith(name);
      const source = { name: 'site', url: archive.url, key: await archive.key() };
      expect(await mend(repository, source)).toEqual([]);
      expect(await mend(packageInstalled, { packages: ['site-base'] })).toEqual([]);
      await packagesAreKept(mend, (...of) => archive.publish(...of));

      for (const version of ['1.0-1', '1.10', '1.0'])
        expect(await mend(packageInstalled, { packages: ['site-tool'], version })).toEqual([]);
      await archive.publish('site-app', '1.0', 'Requires: site-tool\nProvides: site-virtual\n');
      expect(await mend(packageInstalled, { packages: ['site-virtual'] })).toEqual([]);
      const virtual = { packages: ['site-virtual'], installed: false };
      // Only dnf 5 does not remove a provider.
      expect(await mend(packageInstalled, virtual)).toHaveLength(title === 'dnf 5' ? 0 : 1);
      await archive.publish('site-next', '1.0', 'Obsoletes: site-app\n');
      await expect(mend(packageInstalled, { packages: ['site-next'] })).rejects.toThrow(
        'would remove site-app;',
      );
      const removal = { packages: ['site-tool'], installed: false };
      await expect(mend(packageInstalled, removal)).rejects.toThrow('would remove site-app;');
      expect(await mend(packageInstalled, { ...removal, allow_removal: ['site-app'] })).toEqual([]);
    },
  );

  describe.each([
    [4, otherRoot],
    [5, newerRoot],
  ])('dnf %i', (_, lower) => {
    const REPOSITORY = 'etc/yum.repos.d/site.repo';

    async function withInstalled(name: string) {
      await mount(lower);
      const archive = await RpmArchive.open(root);
      await archive.publish(name, '1.0');
      const enforce = rulesWith('dnf');
      await enforce(repository, { name: 'site', url: archive.url, key: await archive.key() });
      expect(await enforce(packageInstalled, { packages: [name] })).toEqual([]);
      return { archive, enforce };
    }

    test('a repository named like a package does not hide its replacement', async () => {
      const { archive, enforce } = await withInstalled('nginx');
      const text = readFileSync(join(root, REPOSITORY), 'utf8');
      const named = text.replace('name=site', 'name=nginx stable repo\nmetadata_expire=0');
      writeFileSync(join(root, REPOSITORY), named);
      await archive.publish('angie', '1.0', 'Obsoletes: nginx\n');
      await expect(enforce(packageInstalled, { packages: ['angie'] })).rejects.toThrow(
        'would remove nginx;',
      );
    });

    test('latest upgrades a package, unless it is excluded', async () => {
      const { archive, enforce } = await withInstalled('site-tool');
      const latest = { packages: ['site-tool'], latest: true };
      const version = () => must('chroot', root, 'rpm', '-q', '--qf', '%{VERSION}', 'site-tool');
      const publish = async (number: string) => {
        await archive.publish('site-tool', number);
        await must('chroot', root, 'dnf', '--assumeyes', '--refresh', 'makecache');
      };
      await publish('2.0');
      expect([await enforce(packageInstalled, latest), await version()]).toEqual([[], '2.0']);
      appendFileSync(join(root, REPOSITORY), 'excludepkgs=site-tool\n');
      await publish('3.0');
      expect([await enforce(packageInstalled, latest), await version()]).toEqual([[], '2.0']);
    });
  });

  test('pacman installs, upgrades and removes packages according to rules', async () => {
    await mount(otherRoot);
    const archive = new PacmanArchive(root);
    await archive.publish('site-tool', '1.0');
    await packagesAreKept(rulesWith('pacman'), (...of) => archive.publish(...of));
  });
});
