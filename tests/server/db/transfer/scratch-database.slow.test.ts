import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { expect, onTestFinished, test, vi } from 'vitest';
import {
  fillFreshDatabase,
  openFreshDatabase,
  openScratchDatabase,
} from '@/server/db/transfer/fresh-database';
import { findTestTemplate } from '../../../support/test-database';
import { testFolder } from './transfer-rig';

vi.setConfig({ testTimeout: 120_000 });

/** A module mock would miss the modules that earlier test files have loaded. */
function watchSyncs() {
  const spies = [vi.spyOn(fs, 'fsyncSync'), vi.spyOn(fs, 'fdatasyncSync')];
  syncBuiltinESMExports();
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore();
    syncBuiltinESMExports();
  });
  return () => spies.reduce((sum, { mock }) => sum + mock.calls.length, 0);
}

/** Counts the syncs of opening a database, and those of a commit and closing. */
async function countSyncs(open: typeof openFreshDatabase) {
  using folder = testFolder();
  const template = await findTestTemplate();
  const syncs = watchSyncs();
  const session = await open(folder.file('pg'), template);
  const opened = syncs();
  await session.script('CREATE TABLE written AS SELECT 1 AS id');
  await session.close();
  return { opening: opened, writing: syncs() - opened };
}

test('the database of a test restore is never synced', async () => {
  expect(await countSyncs(openScratchDatabase)).toEqual({ opening: 0, writing: 0 });
});

test('the database of a real restore is synced', async () => {
  const { opening, writing } = await countSyncs(openFreshDatabase);
  expect(opening).toBeGreaterThan(0);
  expect(writing).toBeGreaterThan(0);
});

test('a restore or move that fails leaves no partial database', async () => {
  using folder = testFolder();
  const draft = folder.file('pg.restoring');
  const filling = fillFreshDatabase(draft, await findTestTemplate(), (session) =>
    session.script('SELECT FROM missing'),
  );
  await expect(filling).rejects.toThrow('missing');
  expect(fs.existsSync(draft)).toBe(false);
});
