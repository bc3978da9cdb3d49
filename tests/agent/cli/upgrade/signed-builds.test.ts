import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { runProgram } from '@/agent/cli/program';
import {
  directorySource,
  fetchSignedFile,
  findSignedFile,
  serverSource,
  type WantedFile,
} from '@/agent/cli/upgrade/build-source';
import { readSigningKey } from '@/agent/cli/upgrade/signing-key';
import { compareBuildVersions, SIGNED_BUILD_FILE } from '@/common/fleet/agent-build';
import { readSignedBuild, signBuild } from '@/common/node/signed-build';
import { fileOperationsEnded } from '../../../support/file-operations';

const ARCHIVE = 'opsbro-agent-1.2.0-rc.1-0123456789ab.tar.gz';
const RELEASE = {
  [ARCHIVE]: 'archive any',
  'opsbro-agent-1.2.0~rc.1-1.aarch64.rpm': 'rpm linux-arm64',
  'opsbro-agent_1.2.0~rc.1-1_amd64.deb': 'deb linux-x64',
  'opsbro-linux-x64-musl-1.2.0-rc.1-0123456789ab.tar.gz': 'bundle linux-x64-musl',
};

let root: string;
let publicKey: string;
const path = (...names: string[]) => join(root, ...names);

async function opsbro(...words: string[]) {
  let text = '';
  const stream = { write: (piece: string) => (text += piece), on: () => undefined };
  const streams = { stdout: stream, stderr: stream } as unknown as NodeJS.Process;
  const code = await runProgram(words, { currentDirectory: root, packsDirectory: root }, streams);
  return { code, text };
}

const sign = () => opsbro('builds', 'sign', path('release'), '--key-file', path('key'));

async function fetchArchive(change: Partial<WantedFile> = {}): Promise<string> {
  const source = directorySource(path('release'));
  const wanted = { version: '1.2.0-rc.1', keys: [publicKey], kind: 'archive', platform: 'any' };
  const file = await findSignedFile(source, { ...wanted, ...change });
  return readFileSync(await fetchSignedFile(source, wanted.version, file, root), 'utf8');
}

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), 'opsbro-signed-builds-'));
  mkdirSync(path('release'));
  for (const name of [...Object.keys(RELEASE), 'opsbro-1.2.0-rc.1.tgz', 'SHA256SUMS'])
    writeFileSync(path('release', name), 'content');
  ({ publicKey } = JSON.parse((await opsbro('builds', 'keygen', path('key'), '--json')).text));
  expect(await sign()).toMatchObject({ code: 0 });
});
afterEach(async () => {
  // A failed download rejects before its file is closed.
  await fileOperationsEnded();
  rmSync(root, { recursive: true });
});

test("signing covers the agent's release files, which a host that trusts the key accepts", async () => {
  const { version, files } = readSignedBuild(path('release'));
  expect(version).toBe('1.2.0-rc.1');
  expect(Object.fromEntries(files.map((f) => [f.name, `${f.kind} ${f.platform}`]))).toEqual(
    RELEASE,
  );
  expect(await fetchArchive()).toBe('content');
});

test('a private key is private and is never overwritten', async () => {
  const key = readFileSync(path('key'), 'utf8');
  expect(statSync(path('key')).mode & 0o777).toBe(0o600);
  expect((await opsbro('builds', 'keygen', path('key'))).text).toContain('already exists');
  expect(readFileSync(path('key'), 'utf8')).toBe(key);
});

test.each([
  ['release/opsbro-agent_1.3.0-1_arm64.deb', 'x', 'one directory per version'],
  ['release/opsbro-agent_1.2.0~rc.1-2_amd64.deb', 'x', 'are both "deb linux-x64"'],
  [`release/${ARCHIVE}`, '', `${ARCHIVE}: sizeBytes`],
  ['key', 'text', 'as a signing key'],
])('signing is refused after writing %s', async (name, content, message) => {
  writeFileSync(path(name), content);
  expect(await sign()).toEqual({ code: 1, text: expect.stringContaining(message) });
});

test.each([
  ['version', 'rc.1\\",', 'rc.2\\",'],
  ['kind', '\\"deb', '\\"rpm'],
  ['platform', 'linux-arm64', 'linux-x64'],
  ['size', ':7,', ':8,'],
  ['checksum', 'ed7002b4', '00000000'],
])('an edited %s invalidates the signature', async (_, from, to) => {
  const file = path('release', SIGNED_BUILD_FILE);
  writeFileSync(file, readFileSync(file, 'utf8').replace(from, to));
  await expect(fetchArchive()).rejects.toThrow('has an invalid signature');
});

test.each([
  [ARCHIVE, 'cont', 'has 4 bytes instead of the signed 7'],
  [ARCHIVE, 'CONTENT', 'does not have the signed SHA-256'],
  [ARCHIVE, 'content and more', 'larger than 7 bytes'],
  [SIGNED_BUILD_FILE, '{"manifest":', 'is truncated'],
])('%s with the content %j is rejected', async (name, content, message) => {
  writeFileSync(path('release', name), content);
  await expect(fetchArchive()).rejects.toThrow(message);
});

test.each([
  [{ keys: [`${'A'.repeat(43)}=`] }, 'not in upgrades.keys'],
  [{ version: '1.2.0' }, 'is signed for 1.2.0-rc.1, not 1.2.0'],
  [{ kind: 'deb', platform: 'linux-arm64' }, 'has no "deb linux-arm64" file'],
])('a host that wants %j rejects the build', async (change, message) => {
  await expect(fetchArchive(change)).rejects.toThrow(message);
});

test('a manifest may have later kinds and fields, but no path outside its directory', async () => {
  const build = readSignedBuild(path('release'));
  const signWith = (name: string) => {
    const later = { name, kind: 'apk', platform: 'any', sizeBytes: 1, sha256: '0'.repeat(64) };
    const manifest = { ...build, notes: 'new', files: [later, ...build.files] };
    const text = signBuild(manifest, readSigningKey(path('key')));
    writeFileSync(path('release', SIGNED_BUILD_FILE), text);
  };
  signWith('opsbro-agent.apk');
  expect(await fetchArchive()).toBe('content');
  signWith('opsbro-/../../agent.apk');
  await expect(fetchArchive()).rejects.toThrow('has an invalid manifest');
});

test('an agent without a server needs local files', async () => {
  const source = serverSource({ serverUrl: null, through: null }, []);
  await expect(source.open('1.2.0', SIGNED_BUILD_FILE)).rejects.toThrow('--from');
});

test('a refusal is one JSON object and a failure', async () => {
  const { code, text } = await opsbro('agent', 'upgrade', '--to', 'latest', '--json');
  expect({ code, ...JSON.parse(text) }).toMatchObject({
    code: 1,
    outcome: 'refused',
    to: 'latest',
  });
});

test('versions are ordered as Semantic Versioning defines', () => {
  const ordered = [
    '0.9.0',
    '0.10.0-2',
    '0.10.0-rc',
    '0.10.0-rc.2',
    '0.10.0-rc.10',
    '0.10.0',
    '1.0.0',
  ];
  for (const [at, one] of ordered.entries()) {
    const signs = ordered.map((other) => Math.sign(compareBuildVersions(one, other)));
    expect(signs).toEqual(ordered.map((_, otherAt) => Math.sign(at - otherAt)));
  }
});
