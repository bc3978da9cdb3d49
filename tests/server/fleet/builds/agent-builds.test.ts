import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { serverSource } from '@/agent/cli/upgrade/build-source';
import { describeRelease } from '@/agent/cli/upgrade/release-files';
import { SIGNED_BUILD_FILE } from '@/common/fleet/agent-build';
import { fingerprintOf, newPrivateKey, signerOf } from '@/common/node/ed25519';
import { signBuild } from '@/common/node/signed-build';
import { systemClock } from '@/common/node/system-clock';
import { packAgent } from '@/scripts/lib/agent-manifest.mjs';
import { type ConsoleServer, openConsoleServer } from '@/server/api/console/console-server';
import { createCliOutput } from '@/server/cli/cli-output';
import { runServerProgram } from '@/server/cli/program';
import { buildsDirectory } from '@/server/fleet/builds/agent-build-service';
import { quietLog } from '../../../support/test-database';
import { admin, startTestServer, type TestServer, viewer } from '../../../support/test-server';

// The test server's version is 0.0.0-test.
const [OLDER, NEWER, TOO_NEW] = ['0.0.0-9', '0.0.0-10', '0.0.1'];
const signer = signerOf(newPrivateKey());

let root: string;
let server: TestServer;
let local: ConsoleServer;

beforeAll(async () => {
  root = mkdtempSync(join(tmpdir(), 'opsbro-builds-'));
  const directory = join(root, 'server');
  mkdirSync(directory);
  server = await startTestServer({ directory, isEncrypted: true });
  const { services } = server;
  const setUpLink = async () => undefined;
  local = await openConsoleServer({ services, directory, log: quietLog, setUpLink });
});
afterAll(async () => {
  await local.close();
  await server[Symbol.asyncDispose]();
  rmSync(root, { recursive: true, force: true });
});

async function builds(...words: string[]) {
  let output = '';
  const stream = { write: (piece: string) => (output += piece), on: () => undefined };
  const code = await runServerProgram(['builds', ...words], {
    out: createCliOutput({ stdout: stream, stderr: stream } as unknown as NodeJS.Process),
    environment: { data: root, databaseUrl: undefined, user: 'root' },
    projectDirectory: root,
    clock: systemClock,
  });
  return { code, output };
}

/** Exports and signs the agent of a server that ships this version. */
async function signed(version: string) {
  const [agent, directory] = [join(root, 'dist/agent'), mkdtempSync(join(root, 'release-'))];
  rmSync(agent, { recursive: true, force: true });
  mkdirSync(agent, { recursive: true });
  writeFileSync(join(agent, 'install.sh'), version);
  await packAgent(agent, version);
  expect(await builds('export', directory)).toMatchObject({ code: 0 });
  const manifest = await describeRelease(directory);
  writeFileSync(join(directory, SIGNED_BUILD_FILE), signBuild(manifest, signer));
  return { directory, name: manifest.files[0]?.name ?? '' };
}

function source({ pin = server.fingerprint, through = null as string | null } = {}) {
  return serverSource({ serverUrl: `wss://127.0.0.1:${server.port}`, through }, [pin]);
}

const listed = () => server.as(viewer).agentBuilds.list();

test('a build is published, replaced, listed, downloaded and removed, with audit entries', async () => {
  for (const version of [OLDER, NEWER, NEWER])
    expect(await builds('publish', (await signed(version)).directory)).toMatchObject({ code: 0 });
  const row = { keyFingerprint: fingerprintOf(signer.publicKey), files: [{ kind: 'archive' }] };
  expect(await listed()).toMatchObject([
    { ...row, version: NEWER, isNewerThanServer: false },
    { ...row, version: OLDER },
  ]);
  expect((await builds('list')).output).toMatch(/0\.0\.0-10 +\S{44} +archive/);
  expect(await text(await source().open(OLDER, SIGNED_BUILD_FILE))).toContain(OLDER);
  await expect(source().open(OLDER, 'opsbro-other')).rejects.toThrow('has no file');

  for (const version of [OLDER, NEWER]) await builds('remove', version);
  expect(await listed()).toEqual([]);
  await expect(source().open(OLDER, SIGNED_BUILD_FILE)).rejects.toThrow('not published');
  expect(await builds('remove', OLDER)).toMatchObject({ code: 1 });
  const { entries } = await server.as(admin).audit.list({});
  expect(
    entries.map(({ action }) => action).filter((name) => name.startsWith('agent-build')),
  ).toEqual(
    ['remove', 'remove', 'publish', 'publish', 'publish'].map((verb) => `agent-build.${verb}`),
  );
});

test('a build that does not match its manifest, or is newer than the server, is refused', async () => {
  const [truncated, incomplete] = [await signed(OLDER), await signed(OLDER)];
  writeFileSync(join(truncated.directory, truncated.name), 'x');
  rmSync(join(incomplete.directory, incomplete.name));
  for (const [{ directory }, message] of [
    [truncated, 'bytes instead of the signed'],
    [incomplete, 'no such file'],
    [await signed(TOO_NEW), 'newer than the server'],
  ] as const) {
    const output = expect.stringContaining(message);
    expect(await builds('publish', directory)).toEqual({ code: 1, output });
  }
  expect(readdirSync(buildsDirectory(server.directory))).toEqual([]);
});

test('after a rollback of the server, a newer build is marked and cannot be downloaded', async () => {
  const published = join(buildsDirectory(server.directory), TOO_NEW);
  cpSync((await signed(TOO_NEW)).directory, published, { recursive: true });
  expect(await listed()).toMatchObject([{ version: TOO_NEW, isNewerThanServer: true }]);
  await expect(source().open(TOO_NEW, SIGNED_BUILD_FILE)).rejects.toThrow('newer than the server');
  expect(await builds('remove', TOO_NEW)).toMatchObject({ code: 0 });
});

test('an agent downloads only from the server that it has pinned, and not through a relay', async () => {
  const pin = 'A'.repeat(22);
  await expect(source({ pin }).open(OLDER, SIGNED_BUILD_FILE)).rejects.toThrow('key has changed');
  await expect(source({ pin, through: 'gate-1' }).open(OLDER, SIGNED_BUILD_FILE)).rejects.toThrow(
    'through the relay gate-1',
  );
});

test('an agent on the server host downloads without TLS', async () => {
  await using plain = await startTestServer();
  const loopback = serverSource({ serverUrl: plain.url, through: null }, [plain.fingerprint]);
  await expect(loopback.open(OLDER, SIGNED_BUILD_FILE)).rejects.toThrow('not published');
});
