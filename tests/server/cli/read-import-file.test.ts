import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { readImportFile } from '@/server/cli/read-import-file';
import { readExport } from '@/server/monitors/import/read-export';
import { kumaDatabase } from '../../support/kuma-database';

const PAGE_BYTES = 4_096;
let database: Buffer;
let directory: string;

beforeAll(async () => {
  database = await kumaDatabase(2, {
    monitor: Array.from({ length: 200 }, (_, at) => ({ name: `site-${at}`, type: 'http' })),
    heartbeat: [{ time: '2027-01-02 03:04:05.678', msg: 'hush' }],
    user: [{ username: 'admin', password: 'hush' }],
    setting: [{ key: 'jwtSecret', value: 'hush' }],
  });
});
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'opsbro-import-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

function file(name: string, content: Buffer | string): string {
  writeFileSync(join(directory, name), content);
  return join(directory, name);
}
const inLogMode = () => Buffer.from(database).fill(2, 18, 20);
const pageWith = (text: string) => Math.floor(database.indexOf(text) / PAGE_BYTES) * PAGE_BYTES;

test('only the configuration leaves the database', async () => {
  const text = await readImportFile(file('any-name', database));
  expect(readExport(text).monitors).toHaveLength(200);
  expect(text).not.toContain('hush');
});

test('a database with an unmerged log is refused', async () => {
  file('kuma.db-wal', 'changes');
  await expect(readImportFile(file('kuma.db', inLogMode()))).rejects.toThrow(
    /write-ahead log.*VACUUM INTO/,
  );
});

test('a copy that may have left its log behind says how old it is', async () => {
  const [note] = readExport(await readImportFile(file('kuma.db', inLogMode()))).notes;
  expect(note).toMatch(/kuma\.db-wal.*2027-01-02 03:04 UTC/);
});

test('a file beyond the limit is refused before it is read', async () => {
  const path = file('kuma.db', database);
  truncateSync(path, 2 ** 32);
  await expect(readImportFile(path)).rejects.toThrow(/limit of 1 GiB.*DELETE FROM heartbeat/);
});

test.each<[string, () => Buffer | string, RegExp]>([
  ['cut off', () => database.subarray(0, -PAGE_BYTES), /is damaged/],
  ['only a header', () => database.subarray(0, 100), /is damaged/],
  [
    'a zeroed page',
    () => Buffer.from(database).fill(0, pageWith('site-150'), pageWith('site-150') + PAGE_BYTES),
    /is damaged/,
  ],
  [
    'a page that hides rows',
    () => Buffer.from(database).fill(1, pageWith('site-150') + 4, pageWith('site-150') + 5),
    /is damaged/,
  ],
  ['a damaged header', () => Buffer.from(database).fill(0, 0, 16), /not an SQLite database/],
  ['empty', () => '', /not an SQLite database/],
  ['a log', () => Buffer.from([0x37, 0x7f, 0x06, 0x82, 0, 0]), /write-ahead log, not the database/],
  ['compressed', () => gzipSync(database), /archive/],
  ['a dump', () => '/*M!999999\\- enable the sandbox mode */ \n-- MariaDB dump 10.19', /SQL dump/],
  [
    'of another program',
    () => Buffer.from(database.toString('latin1').replace(/monitor(?!_)/g, 'systems'), 'latin1'),
    /Beszel/,
  ],
])('a kuma.db that is %s is refused', async (_, content, error) => {
  await expect(readImportFile(file('kuma.db', content()))).rejects.toThrow(error);
});
