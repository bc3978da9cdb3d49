import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { damageOnce, damageRandom, makeDatabase } from '../../lab/database-damage';
import { onPostgres } from '../../support/test-postgres';

/** Chosen from 200 seeds: a flipped bit, a truncated file and a failure to open. */
const SEEDS = [101, 102, 105, 110];

/** An external database manages its own files and backups. */
describe.skipIf(onPostgres)('a damaged file of the embedded database', () => {
  const folder = mkdtempSync(join(tmpdir(), 'opsbro-damage-'));
  const whole = join(folder, 'whole');
  let right: string;
  beforeAll(async () => {
    right = await makeDatabase(whole);
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  test.each(SEEDS)(
    'is harmless or reported with a remedy, never silently misread (seed %i)',
    async (seed) => {
      const { outcome, what } = await damageOnce(whole, right, damageRandom(seed));
      expect(['harmless', 'told'], what).toContain(outcome);
    },
    180_000,
  );
});
