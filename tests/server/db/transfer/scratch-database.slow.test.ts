import { fdatasyncSync, fsyncSync } from 'node:fs';
import { expect, test, vi } from 'vitest';
import { openFreshDatabase, openScratchDatabase } from '@/server/db/transfer/fresh-database';
import { findTestTemplate } from '../../../support/test-database';
import { testFolder } from './transfer-rig';

vi.mock('node:fs', { spy: true });
vi.setConfig({ testTimeout: 120_000 });

const syncs = () =>
  vi.mocked(fsyncSync).mock.calls.length + vi.mocked(fdatasyncSync).mock.calls.length;

/** Counts the syncs of opening a database, and those of a commit and closing. */
async function countSyncs(open: typeof openFreshDatabase) {
  using folder = testFolder();
  const template = await findTestTemplate();
  const before = syncs();
  const session = await open(folder.file('pg'), template);
  const opened = syncs();
  await session.script('CREATE TABLE written AS SELECT 1 AS id');
  await session.close();
  return { opening: opened - before, writing: syncs() - opened };
}

test('the database of a test restore is never synced', async () => {
  expect(await countSyncs(openScratchDatabase)).toEqual({ opening: 0, writing: 0 });
});

test('the database of a real restore is synced', async () => {
  const { opening, writing } = await countSyncs(openFreshDatabase);
  expect(opening).toBeGreaterThan(0);
  expect(writing).toBeGreaterThan(0);
});
