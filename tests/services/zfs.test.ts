// Covers: packs/zfs
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packOnMachine } from './support/pack-on-machine';
import { hasPrograms, startService, succeeds } from './support/service-program';

/** A mount namespace keeps the daemon's socket and pool cache private. */
const DAEMON =
  'mount -t tmpfs none /run && mount -t tmpfs none /var/lib && mkdir /run/lock /var/lib/zfs && echo $$ >pid && exec /sbin/zfs-fuse -n --no-kstat-mount';

test.runIf(process.getuid?.() === 0 && hasPrograms('/sbin/zfs-fuse'))(
  'checksum errors, a degraded mirror and a missing pool are reported',
  async () => {
    let pidFile = '';
    const inside = () => ['-m', '-t', readFileSync(pidFile, 'utf8').trim()];
    await using daemon = await startService({
      user: 'root',
      prepare(directory, run) {
        pidFile = join(directory, 'pid');
        run('truncate', '-s', '80M', 'a', 'b');
      },
      command: () => ['unshare', '--mount', 'sh', '-c', DAEMON],
      isReady: () => existsSync(pidFile) && succeeds('nsenter', ...inside(), '/sbin/zpool', 'list'),
    });
    const zpool = (...words: string[]) =>
      execFileSync('nsenter', [...inside(), '/sbin/zpool', ...words]);
    using pack = await packOnMachine(
      'zfs',
      { required_pools: ['tank'] },
      {
        paths: ['/sys/module/zfs', '/sbin/zpool'],
        run: (words, real) => real(['nsenter', ...inside(), ...words]),
      },
    );
    const health = () => pack.run().then(() => pack.verdicts.check('health'));
    expect(await health()).toMatch(/^critical: tank is not imported/);

    const disk = join(daemon.directory, 'b');
    zpool('create', '-m', 'none', 'tank', 'mirror', join(daemon.directory, 'a'), disk);
    expect(await health()).toBe('ok: tank is online');
    expect(await pack.verdicts.check('capacity')).toBe('ok: pool tank is 0 % full');

    // Keeps the labels at both ends.
    execFileSync('dd', [
      'if=/dev/zero',
      `of=${disk}`,
      'bs=1M',
      'seek=4',
      'count=70',
      'conv=notrunc',
      'status=none',
    ]);
    zpool('scrub', 'tank');
    await expect
      .poll(health, { timeout: 120_000, interval: 500 })
      .toMatch(/^warning: .*\/b in tank has .* checksum errors/);

    zpool('offline', 'tank', disk);
    expect(await health()).toMatch(/^critical: tank is DEGRADED.*\/b in tank is OFFLINE/);
  },
);
