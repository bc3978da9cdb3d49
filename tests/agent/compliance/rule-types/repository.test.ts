// @module-tag linux
import { afterEach, beforeEach, expect, test } from 'vitest';
import { repository } from '@/agent/compliance/rule-types/repository';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

const key = '-----BEGIN PGP PUBLIC KEY BLOCK-----\n\nmQINBF\n-----END PGP PUBLIC KEY BLOCK-----\n';
const wanted = { name: 'site', url: 'https://packages.example.org', suite: 'bookworm', key };

test("the apt source uses only this repository's key", async () => {
  machine.put('/usr/bin/apt-get', '');
  const { changes } = await machine.inspect(repository, wanted);
  const [file, refresh] = changes;
  expect(file).toMatchObject({ path: '/etc/apt/sources.list.d/site.sources' });
  expect(file?.is === 'file' && file.content).toBe(
    'Types: deb\nURIs: https://packages.example.org\nSuites: bookworm\nComponents: main\nSigned-By:\n -----BEGIN PGP PUBLIC KEY BLOCK-----\n .\n mQINBF\n -----END PGP PUBLIC KEY BLOCK-----\n',
  );
  expect(refresh).toMatchObject({ words: ['apt-get', '--quiet', 'update'] });
});

const RED_HAT = '/etc/pki/rpm-gpg/RPM-GPG-KEY-site';
const SUSE = '/etc/zypp/repos.d/site.key';

test.each([
  ['dnf', '/etc/yum.repos.d/site.repo', RED_HAT, []],
  ['zypper', '/etc/zypp/repos.d/site.repo', SUSE, [{ words: ['rpm', '--import', SUSE] }]],
])('%s gets a separate key file', async (program, path, keyPath, trust) => {
  machine.put(`/usr/bin/${program}`, '');
  const { changes } = await machine.inspect(repository, wanted);
  expect(changes).toMatchObject([
    { path: keyPath, content: key },
    { path, content: expect.stringContaining(`gpgcheck=1\ngpgkey=file://${keyPath}\n`) },
    ...trust,
    { words: expect.arrayContaining([program]) },
  ]);
});

test('a key ID is not accepted as a key', () => {
  const { error } = repository.parameters.safeParse({ ...wanted, key: '0C49F3730359A145' });
  expect(error?.message).toContain('expected a public key starting with');
});

test('apt before 2.3.10 gets the key in a separate file', async () => {
  machine.put('/usr/bin/apt-get', '');
  machine.put(
    '/var/lib/dpkg/status',
    'Package: apt\nStatus: install ok installed\nArchitecture: amd64\nVersion: 2.2.4\n\n',
  );
  const path = '/etc/apt/opsbro-site.asc';
  expect((await machine.inspect(repository, wanted)).changes).toMatchObject([
    { path, content: key },
    { content: expect.stringContaining(`Signed-By: ${path}\n`) },
    { is: 'command' },
  ]);
});

test.each([
  ['dnf', '/etc/yum.repos.d/a.repo', true],
  ['dnf', '/etc/yum.repos.d/vendor.repo', false],
  ['dnf5', '/etc/yum.repos.d/vendor.repo', true],
  ['dnf5', '/etc/yum.repos.d/vendor.repo.rpmsave', false],
  ['zypper', '/etc/zypp/repos.d/vendor.repo', true],
])('for %s, the same ID in %s prevents the change: %s', async (program, path, isRefused) => {
  for (const name of [program, program.replace('5', '')]) machine.put(`/usr/bin/${name}`, '');
  machine.put(path, '[site]\nbaseurl=https://vendor.example.org\n');
  const { changes, remark = '' } = await machine.inspect(repository, wanted);
  expect([changes.length === 0, remark.includes(path)]).toEqual([isRefused, isRefused]);
});

test.each([
  ['https://example.org/x86_64', 1, []],
  ['https://example.com/x86_64', 1, ['baseurl of repository site']],
  ['https://example.org/x86_64', 0, ['gpgcheck of repository site']],
])('dnf 5 with overrides uses %s and gpgcheck=%i', async (url, check, expected) => {
  for (const name of ['dnf', 'dnf5']) machine.put(`/usr/bin/${name}`, '');
  const rule = { ...wanted, url: 'https://example.org/$basearch' };
  for (const change of (await machine.inspect(repository, rule)).changes)
    if (change.is === 'file') machine.put(change.path, change.content);
  machine.put('/etc/dnf/repos.override.d/99-config_manager.repo', '[site]\n');
  // The repository list, and the settings as dnf 5.4 prints them.
  const answer = `site site\nbaseurl = ${url}\ngpgcheck = ${check}\ngpgkey = file://${RED_HAT}\nmetalink\n`;
  machine.askPrefix = ['sh', '-c', 'printf %s "$0"', answer];
  const { differences } = await machine.inspect(repository, rule);
  expect(differences.map(({ what }) => what)).toEqual(expected);
});
