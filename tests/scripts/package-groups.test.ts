import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { filesIn } from '../../scripts/lib/fingerprint.mjs';
import { groupFiles, groupOf, type Lock } from '../../scripts/lib/package-groups.mjs';
import { PROJECT } from './launched';

const read = (file: string) => readFileSync(join(PROJECT, file), 'utf8');
const manifest = JSON.parse(read('package.json'));
const lock: Lock = JSON.parse(read('package-lock.json'));
const [dashboard = {}, server = {}, tools = {}] = (['dashboard', 'server', 'tools'] as const).map(
  (group) => groupFiles(group, manifest, lock, () => 'https://registry.example/npm/').lock.packages,
);

test('the groups together install exactly the packages of the lock file', () => {
  const checksums = (packages: Lock['packages']) =>
    new Map(Object.entries(packages).map(([directory, { integrity }]) => [directory, integrity]));
  expect(checksums({ ...dashboard, ...server, ...tools })).toEqual(checksums(lock.packages));
});

test('an optional peer is left to its own group', () => {
  expect(lock.packages['node_modules/better-auth']?.peerDependencies).toHaveProperty('next');
  expect(server).toHaveProperty(['node_modules/better-auth']);
  expect(server).not.toHaveProperty(['node_modules/next']);
  expect({ ...dashboard, ...server }).not.toHaveProperty(['node_modules/vitest']);
});

test('the address of an aliased, scoped package has its real name', () => {
  const { resolved, version } = server['node_modules/pglite-18'] ?? {};
  expect(resolved).toBe(
    `https://registry.example/npm/@electric-sql/pglite/-/pglite-${version}.tgz`,
  );
});

test('nothing that a first start builds or runs imports a test or lint tool', () => {
  const imports = ['agent', 'app', 'common', 'packs', 'scripts', 'server']
    .flatMap((folder) => filesIn(PROJECT, folder))
    .filter((file) => /\.(tsx?|mjs)$/.test(file) && !file.startsWith('scripts/test-queue/'))
    .flatMap((file) =>
      [...read(file).matchAll(/(?:from |import\(?\s?)'((?:@[\w-]+\/)?[\w-]+)/g)].map(
        ([, name = '']) => ({ file, group: groupOf(name) }),
      ),
    );
  expect(imports.map(({ group }) => group)).toContain('dashboard');
  expect(imports.filter(({ group }) => group === 'tools')).toEqual([]);
});
