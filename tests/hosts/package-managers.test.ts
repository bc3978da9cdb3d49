// Covers: agent/compliance
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { packageInstalled } from '@/agent/compliance/rule-types/package';
import { repository } from '@/agent/compliance/rule-types/repository';
import { runProgram } from '../agent/compliance/run-program';
import { canRunHosts } from './support/can-run-hosts';
import { mountRoot } from './support/host';
import { otherRoot } from './support/other-root';
import { PacmanArchive } from './support/pacman-archive';
import { RpmArchive } from './support/rpm-archive';
import { rulesOn } from './support/rules-on';
import { unmountRoot } from './support/unmount-root';

const MANAGERS = ['dnf', 'zypper', 'pacman'] as const;

describe.skipIf(!canRunHosts)('the package managers of other distributions', () => {
  let directory: string;
  let root: string;
  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'opsbro-packages-'));
    root = await mountRoot(directory, await otherRoot());
  });
  afterEach(async () => {
    await unmountRoot(root);
    rmSync(directory, { recursive: true, force: true });
  });

  /** Makes this the only package manager on the host. */
  function rulesWith(name: (typeof MANAGERS)[number]) {
    for (const other of MANAGERS) {
      if (other !== name) rmSync(join(root, 'usr/bin', other));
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

  test.each(['dnf', 'zypper'] as const)(
    '%s installs, upgrades and removes packages from a signed repository declared in rules',
    async (name) => {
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
      expect(await mend(packageInstalled, virtual)).toHaveLength(1);
      await archive.publish('site-next', '1.0', 'Obsoletes: site-app\n');
      await expect(mend(packageInstalled, { packages: ['site-next'] })).rejects.toThrow(
        'would remove site-app;',
      );
      const removal = { packages: ['site-tool'], installed: false };
      await expect(mend(packageInstalled, removal)).rejects.toThrow('would remove site-app;');
      expect(await mend(packageInstalled, { ...removal, allow_removal: ['site-app'] })).toEqual([]);
    },
  );

  test('pacman installs, upgrades and removes packages according to rules', async () => {
    const archive = new PacmanArchive(root);
    await archive.publish('site-tool', '1.0');
    await packagesAreKept(rulesWith('pacman'), (...of) => archive.publish(...of));
  });
});
