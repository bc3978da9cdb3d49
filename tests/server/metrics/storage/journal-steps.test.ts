import { expect, test } from 'vitest';
import type { Database } from '@/server/db/database';
import { deletionSteps, vacuumAsItChanges } from '@/server/metrics/storage/journal-steps';
import { openTestDatabase, quietLog } from '../../../support/test-database';

const MB = 1_000_000;

test('snapshots are deleted first, then the oldest frames, 2 MB at a time', () => {
  const ids = [5, 1, 4, 2, 3];
  const held = new Map(ids.map((id) => [id, { sizeBytes: MB, isSnapshot: id === 4 }]));
  expect(deletionSteps(ids, held)).toEqual([
    { ids: [4, 1], sizeBytes: 2 * MB },
    { ids: [2, 3], sizeBytes: 2 * MB },
    { ids: [5], sizeBytes: MB },
  ]);
});

test('the journal is vacuumed after large changes, but never when small', async () => {
  await using database = await openTestDatabase();
  let statements = 0;
  const query: Database['query'] = (text, values) => {
    statements += 1;
    return database.query(text, values);
  };
  const changed = vacuumAsItChanges({ query }, quietLog);
  await changed(15 * MB);
  expect(statements).toBe(0);
  for (let step = 0; step < 20; step++) await changed(MB);
  expect(statements).toBe(2);
});

test('a failed vacuum is reported and does not abort the checkpoint', async () => {
  const told: string[] = [];
  const query = () => Promise.reject(new Error('it took too long'));
  const log = { ...quietLog, warn: (message: string) => told.push(message) };
  await vacuumAsItChanges({ query }, log)(16 * MB);
  expect(told).toEqual(['failed to vacuum the journal']);
});
