import { expect, onTestFinished, test } from 'vitest';
import { systemClock } from '@/common/node/system-clock';
import { openDatabase } from '@/server/db/open-database';
import { quietLog } from '../support/test-database';
import { createTestPostgres, onPostgres } from '../support/test-postgres';
import { admin, startTestServer } from '../support/test-server';
import { SmallFleet } from './small-fleet';

test.runIf(onPostgres)(
  'a secret set on one server reaches an agent of the other',
  async () => {
    const postgres = await createTestPostgres();
    const open = () =>
      openDatabase({ directory: '', url: postgres.url, clock: systemClock, log: quietLog });
    const databases = [await open(), await open()];
    onTestFinished(async () => {
      for (const database of databases) await database.close();
      await postgres.drop();
    });
    await using here = await startTestServer({ database: databases[0] });
    await using there = await startTestServer({ database: databases[1], beside: here });
    await using fleet = new SmallFleet(there);
    const { agent } = await fleet.join('far');
    const key = { pack: 'mail', name: 'password', scope: 'global' };
    const value = () =>
      agent.packs.tree.packs
        .find(({ name }) => name === key.pack)
        ?.parameters.find(({ name }) => name === key.name)?.value;

    await here.as(admin).packs.setSecret({ ...key, value: 'hunter2' });
    await expect.poll(value, { timeout: 60_000 }).toBe('hunter2');
    await here.as(admin).packs.removeSecret(key);
    await expect.poll(value, { timeout: 60_000 }).toBe('');
  },
  180_000,
);
