import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { systemClock } from '@/common/node/system-clock';
import { adoptOlderMajor } from '@/server/db/older-major/adopt-older-major';
import { openStoredSession } from '@/server/db/older-major/stored-session';
import { openDatabase } from '@/server/db/open-database';
import { openPgliteSession } from '@/server/db/transfer/pglite-session';
import { digestDatabase } from '@/server/db/transfer/read-database';
import { bundledProgram } from '../../../support/bundled-program';
import { SHORT_RUN_FLAGS } from '../../../support/short-run-flags';
import { quietLog } from '../../../support/test-database';
import { testFolder } from '../transfer/transfer-rig';
import { adopting, makeOlderDirectory } from './older-directory';

vi.setConfig({ testTimeout: 300_000, hookTimeout: 300_000 });

const folder = testFolder();
const source = folder.file('made-by-18');
let digests: Awaited<ReturnType<typeof makeOlderDirectory>>;

beforeAll(async () => {
  digests = await makeOlderDirectory(source);
});

afterAll(() => folder[Symbol.dispose]());

const majorOf = (directory: string) => readFileSync(join(directory, 'PG_VERSION'), 'utf8').trim();

test('a PostgreSQL 18 database is upgraded with every row, and the original is kept', async () => {
  using own = testFolder();
  const directory = own.file('pg');
  cpSync(source, directory, { recursive: true });
  const steps: string[] = [];
  const database = await openDatabase({
    directory,
    clock: systemClock,
    log: quietLog,
    onProgress: (step) => steps.push(step),
  });
  expect(database.health().version).toMatch(/PostgreSQL 19/);
  await database.close();
  expect(steps[0]).toBe('upgrading the PostgreSQL 18 database');
  const session = await openPgliteSession(directory);
  expect(await digestDatabase(session)).toEqual(digests);
  await session.close();
  const names = readdirSync(own.path).filter((name) => !name.endsWith('.lock'));
  expect(names).toEqual(['pg', expect.stringMatching(/^pg\.18-\d{4}-/)]);
  expect(majorOf(own.file(names[1] ?? ''))).toBe('18');
});

test('a backup or a move reads a database that no server has upgraded, and leaves it as it is', async () => {
  using own = testFolder();
  const directory = own.file('pg');
  cpSync(source, directory, { recursive: true });
  const control = readFileSync(join(directory, 'global/pg_control'));
  const session = await openStoredSession(directory);
  expect(session && (await digestDatabase(session))).toEqual(digests);
  await session?.close();
  expect(readdirSync(own.path)).toEqual(['pg']);
  expect(readFileSync(join(directory, 'global/pg_control'))).toEqual(control);
});

test('an upgrade killed at any point leaves the old or the new database intact', async () => {
  using own = testFolder();
  const directory = own.file('pg');
  cpSync(source, directory, { recursive: true });
  const moments = ['copying', 'applying', 'writing', 'comparing'];
  for (const moment of moments) {
    const child = spawn(
      process.execPath,
      [
        ...SHORT_RUN_FLAGS,
        await bundledProgram('tests/server/db/older-major/adopting.ts'),
        directory,
      ],
      { stdio: ['ignore', 'pipe', 'inherit'] },
    );
    const exited = once(child, 'exit');
    child.stdout.on('data', (text: Buffer) => {
      if (text.toString().includes(`: ${moment}`)) child.kill('SIGKILL');
    });
    await exited;
    expect(['18', '19']).toContain(majorOf(directory));
  }
  await sleep(500);
  await adoptOlderMajor({ ...adopting, directory });
  const session = await openPgliteSession(directory);
  expect(await digestDatabase(session)).toEqual(digests);
  await session.close();
});

test('an unsupported major version is reported and left untouched', async () => {
  using own = testFolder();
  const directory = own.file('pg');
  cpSync(source, directory, { recursive: true });
  writeFileSync(join(directory, 'PG_VERSION'), '16\n');
  await expect(adoptOlderMajor({ ...adopting, directory })).rejects.toThrow(
    /PostgreSQL 16, which this version of OpsBro cannot upgrade/,
  );
  expect(readdirSync(own.path)).toEqual(['pg']);
});
