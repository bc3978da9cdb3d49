import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { packAgent } from '../../scripts/lib/agent-manifest.mjs';
import { describeElf } from '../../scripts/lib/elf.mjs';
import { packRuntimes } from '../../scripts/lib/node-runtime.mjs';
import { tarOf } from '../../scripts/lib/tar.mjs';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'opsbro-manifest-'));
  mkdirSync(join(directory, 'packs/linux'), { recursive: true });
  writeFileSync(join(directory, 'opsbro.mjs'), 'x'.repeat(1_000), { mode: 0o755 });
  writeFileSync(join(directory, 'packs/linux/pack.yaml'), 'name: linux\n', { mode: 0o644 });
  writeFileSync(join(directory, 'exact'), 'y'.repeat(512));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const manifestOf = () => JSON.parse(readFileSync(join(directory, 'manifest.json'), 'utf8'));

test('tar extracts the files unchanged and owned by root', { tags: ['gnu'] }, async () => {
  await packAgent(directory, '1.2.3');
  const { archive, files } = manifestOf();
  const packed = join(directory, archive.name);
  const listed = execFileSync('tar', ['-tvzf', packed], { encoding: 'utf8' });
  expect(listed).toMatch(/^-rwxr-xr-x root\/root +1000 1970-01-01 .* opsbro\.mjs$/m);
  const target = join(directory, 'unpacked');
  mkdirSync(target);
  execFileSync('tar', ['-xzf', packed, '-C', target]);
  expect(files).toHaveLength(3);
  for (const { path, sha256 } of files) expect(sumOf(join(target, path))).toBe(sha256);
  expect(sumOf(packed)).toBe(archive.sha256);
  expect(archive.name).toContain(archive.sha256.slice(0, 12));
});

test('the archive is reproducible', async () => {
  await packAgent(directory, '1.2.3');
  const first = manifestOf().archive;
  rmSync(join(directory, first.name));
  rmSync(join(directory, 'manifest.json'));
  utimesSync(join(directory, 'opsbro.mjs'), 1, 1);
  await packAgent(directory, '1.2.3');
  expect(manifestOf().archive).toEqual(first);
});

test('a bundle unpacks to the agent and its runtime', async () => {
  const runtime = gzipSync(
    tarOf([{ path: 'runtime/node', content: Buffer.from('z'), mode: 0o755 }]),
  );
  await packAgent(directory, '1.2.3', new Map([['linux-arm64', runtime]]));
  const [bundle] = manifestOf().executables;
  const path = join(directory, bundle.name);
  expect(bundle).toMatchObject({
    platform: 'linux-arm64',
    sha256: sumOf(path),
    unpackedBytes: gunzipSync(readFileSync(path)).length,
  });
  expect(execFileSync('tar', ['-tzf', path], { encoding: 'utf8' })).toBe(
    'exact\nopsbro.mjs\npacks/linux/pack.yaml\nruntime/node\n',
  );
});

test.each([
  ['missing', 'ENOENT'],
  ['scripts', 'EISDIR'],
  ['package.json', 'not Node.js'],
  ['/bin/sh', 'not Node.js'],
])('%s is not bundled as Node.js', (path, reason) => {
  expect(() => packRuntimes([path])).toThrow(`Cannot bundle ${path}: ${reason}`);
});

test('the platform and libraries of a program agree with the system', { tags: ['linux'] }, () => {
  const { platform, loader, libraries } = describeElf(readFileSync('/bin/ls'));
  const linked = execFileSync('ldd', ['/bin/ls'], { encoding: 'utf8' });
  expect(platform).toContain(`linux-${process.arch}`);
  expect(libraries).toContainEqual(expect.stringMatching(/^libc\./));
  for (const name of [loader, ...libraries]) expect(linked).toContain(name);
});

function sumOf(path: string): string {
  return createHash('sha256').update(readFileSync(path)).digest('hex');
}
