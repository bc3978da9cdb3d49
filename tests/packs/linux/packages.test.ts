import { describe, expect, test } from 'vitest';
import configurationFiles from '@/packs/linux/collectors/configuration_files';
import packages from '@/packs/linux/collectors/packages';
import { fromApk } from '@/packs/linux/package-database';
import { collectFrom, dataFrom, hostWith } from '../../support/recorded-host';

const STATUS = '/var/lib/dpkg/status';

function installed(name: string, version: string, architecture = 'amd64') {
  return `Package: ${name}\nStatus: install ok installed\nArchitecture: ${architecture}\nVersion: ${version}\n`;
}

describe('the installed packages', () => {
  test('are reported with name, version and any foreign architecture', async () => {
    const status = [
      installed('zsh', '5.9-4'),
      installed('dpkg', '1.21.22'),
      installed('libc6', '2.36-9'),
      installed('libc6', '2.36-9', 'i386'),
      'Package: gone\nStatus: deinstall ok config-files\nArchitecture: amd64\nVersion: 1\n',
    ].join('\n');
    expect(await dataFrom(packages, hostWith({ [STATUS]: status }))).toEqual({
      count: 4,
      manager: 'dpkg',
      truncated: false,
      installed: ['dpkg 1.21.22', 'libc6 2.36-9', 'libc6:i386 2.36-9', 'zsh 5.9-4'],
    });
  });

  test.each([
    [8_000, false],
    [30_000, true],
  ])('fit into a report if there are %i', async (length, truncated) => {
    const many = Array.from({ length }, (_, at) => installed(`package-${at}`, '1.0.0-1'));
    const data = await dataFrom(
      packages,
      hostWith({ [STATUS]: [installed('dpkg', '1'), ...many].join('\n') }),
    );
    expect(data).toMatchObject({ count: length + 1, truncated });
    expect(data.installed.length === length + 1).toBe(!truncated);
    expect(JSON.stringify(data).length).toBeLessThan(524_288);
  });

  test.each(['/var/lib/rpm/Packages', '/usr/lib/sysimage/rpm/rpmdb.sqlite'])(
    'are listed by rpm if %s exists',
    async (path) => {
      const printing = (stdout: string) => ({
        ...hostWith({ [path]: 'x', [STATUS]: '' }),
        run: async () => ({ is: 'ended', code: 0, stdout, stderr: '' }),
      });
      const list =
        'rpm x86_64 4.16-1\nglibc i686 2.34-6\ngpg-pubkey (none) a-b\ntzdata noarch 1:2026-1\n';
      expect((await dataFrom(packages, printing(list))).installed).toEqual([
        'glibc:i686 2.34-6',
        'rpm 4.16-1',
        'tzdata 1:2026-1',
      ]);
      await expect(dataFrom(packages, printing(''))).rejects.toThrow('rpm listed no packages');
    },
  );

  test('of Arch are read from the database of pacman', async () => {
    const host = hostWith({
      '/var/lib/pacman/local/gcc-libs-14.1-2/desc': '',
      '/var/lib/pacman/local/ALPM_DB_VERSION': '9',
    });
    expect(await dataFrom(packages, host)).toMatchObject({
      manager: 'pacman',
      installed: ['gcc-libs 14.1-2'],
    });
  });

  test('of Alpine are read from the database of apk', () => {
    const text = 'C:Q1\nP:musl\nV:1.2.4-r2\nA:x86_64\n\nC:Q2\nP:busybox\nV:1.36.1-r15\n\n';
    expect(fromApk(text)).toEqual(['busybox 1.36.1-r15', 'musl 1.2.4-r2']);
  });

  test('are unavailable without a package database', async () => {
    expect(await collectFrom(packages, hostWith({}))).toMatchObject({ kind: 'not-eligible' });
  });
});

describe('configuration files', () => {
  test('are reported by content hash if readable', async () => {
    const host = hostWith({
      '/etc/hosts': 'x',
      '/etc/cron.d/backup': '',
      '/etc/fstab': { denied: true },
      '/etc/shadow': 'secret',
    });
    expect(await dataFrom(configurationFiles, host)).toEqual({
      count: 2,
      files: [
        '/etc/hosts 2d711642b726b04401627ca9fbac32f5c8530fb1903cc4db02258717921a4881',
        '/etc/cron.d/backup e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855',
      ],
    });
  });

  test('of services are reported only if everyone can read them', async () => {
    const paths = [
      '/etc/nginx/nginx.conf',
      '/etc/nginx/sites-enabled/shop',
      '/etc/postgresql/15/main/postgresql.conf',
      '/etc/systemd/system/app.service.d/override.conf',
    ];
    const others = [
      '/etc/redis/redis.conf',
      '/etc/postgresql/15/main/pg_hba.conf',
      '/etc/nginx/tls.key',
    ];
    const host = {
      ...hostWith(Object.fromEntries([...paths, ...others].map((path) => [path, 'x']))),
      mode: (path: string) => (path.includes('redis') ? 0o100640 : 0o100644),
    };
    const { files } = await dataFrom(configurationFiles, host);
    expect(files.map((one) => one.split(' ')[0]).sort()).toEqual(paths);
  });
});
