import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { asOwnerWithFile } from '@/server/cli/as-owner';
import { createCliLocations } from '@/server/cli/cli-locations';
import { defaultServerData } from '@/server/cli/default-data';
import type { CliEnvironment } from '@/server/cli/env';
import { serviceOf } from '@/server/cli/installed-service';
import { recordLastDatabase } from '@/server/db/last-database';

const SERVICE_URL = 'postgresql://ops:secret@127.0.0.1/service?sslmode=require';
const SHELL_URL = 'postgresql://127.0.0.1/shell';

let root: string;
let data: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'opsbro-locations-'));
  data = join(root, 'my data');
  mkdirSync(join(data, 'server'), { recursive: true });
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(root, { recursive: true });
});

function locations(change: Partial<CliEnvironment> = {}) {
  return createCliLocations({ data: undefined, databaseUrl: undefined, user: '', ...change }, root);
}

function serviceWith(settings: string) {
  writeFileSync(join(root, 'server.env'), settings);
  return serviceOf(
    `Environment=NODE_ENV=production "OPSBRO_DATA=${data}"\nEnvironmentFiles=${root}/server.env (ignore_errors=yes)\n`,
  );
}

test('--data does not disable PostgreSQL, and flags override the environment', () => {
  const databaseUrlFile = join(root, 'url');
  writeFileSync(databaseUrlFile, `${SERVICE_URL}\n`);
  const { databaseUrl } = locations({ databaseUrl: SHELL_URL });
  expect(databaseUrl({ data })).toBe(SHELL_URL);
  expect(databaseUrl({ data, databaseUrlFile })).toBe(SERVICE_URL);
  expect(databaseUrl({ data, embedded: true })).toBeUndefined();
  expect(() => databaseUrl({ databaseUrlFile, embedded: true })).toThrow('either');
});

test.each([
  `DATABASE_URL=${SERVICE_URL}`,
  `DATABASE_URL="${SERVICE_URL}"\r\n`,
  `  DATABASE_URL = '${SERVICE_URL}'  \n`,
  `DATABASE_URL=old\n\nDATABASE_URL=${SERVICE_URL}\n#DATABASE_URL=a\n;DATABASE_URL=b\n`,
  `DATABASE_URL=${SERVICE_URL.replace('?', '\\\n?')}\n`,
])("the service's settings %j apply to its data only", (settings) => {
  const { databaseUrl, neededUrl } = locations({
    databaseUrl: SHELL_URL,
    service: serviceWith(settings),
  });
  symlinkSync(data, join(root, 'link'));
  expect(databaseUrl({ data: join(root, 'link') })).toBe(SERVICE_URL);
  expect(neededUrl({ data })).toBe(SERVICE_URL);
  expect(databaseUrl({ data: root })).toBe(SHELL_URL);
});

test("an embedded service ignores the shell's DATABASE_URL and has its own backup directory", () => {
  const places = locations({
    databaseUrl: SHELL_URL,
    service: serviceWith('OPSBRO_BACKUP_DIRECTORY=/mnt/#1'),
  });
  expect(places.databaseUrl({ data })).toBeUndefined();
  expect(places.backupDirectory({ data })).toBe('/mnt/#1');
});

test('a forgotten DATABASE_URL is an error that omits the password', () => {
  recordLastDatabase(join(data, 'server'), SERVICE_URL);
  expect(() => locations().databaseUrl({ data })).toThrow(
    'PostgreSQL at ops@127.0.0.1:5432/service.',
  );
});

test('unreadable service settings do not select the embedded database', () => {
  const service = serviceOf(
    `Environment="OPSBRO_DATA=${data}"\nEnvironmentFiles=${root} (ignore_errors=yes)`,
  );
  expect(() => locations({ service }).databaseUrl({ data })).toThrow('as root');
});

test('a failed command keeps the files that it has written', async () => {
  const fresh = join(root, 'fresh');
  const failing = locations().withDirectory({ data: fresh }, async (directory) => {
    writeFileSync(`${directory}.swap`, '[]');
    throw new Error('interrupted');
  });
  await expect(failing).rejects.toThrow('interrupted');
  expect(readdirSync(join(fresh, 'server'))).toContain('pg.swap');
});

test("a user's empty data directory does not compete with that of the service", () => {
  vi.stubEnv('XDG_DATA_HOME', root);
  mkdirSync(join(root, 'opsbro', 'server', 'pg.lock'), { recursive: true });
  expect(defaultServerData(root, serviceWith(''))).toBe(data);
  recordLastDatabase(join(root, 'opsbro', 'server'), undefined);
  expect(() => defaultServerData(root, serviceWith(''))).toThrow('two data directories');
});

test.skipIf(process.getuid?.() !== 0)(
  "root writes as the data's owner, from a file that only root can read",
  async () => {
    const [folder, file] = [join(data, 'server'), join(root, 'fleet.backup')];
    chmodSync(root, 0o755);
    chownSync(folder, 4711, 4712);
    writeFileSync(file, 'rows', { mode: 0o600 });
    await asOwnerWithFile(folder, file, async (copy) =>
      writeFileSync(join(folder, 'made'), readFileSync(copy)),
    );
    expect(statSync(join(folder, 'made'))).toMatchObject({ uid: 4711, gid: 4712, size: 4 });
    expect(readdirSync(folder)).toEqual(['made']);
    expect(process.geteuid?.()).toBe(0);
  },
);
