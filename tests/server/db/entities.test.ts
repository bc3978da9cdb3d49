import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { AppError } from '@/common/base/errors';
import type { Sql } from '@/server/db/database';
import type { Entities } from '@/server/db/entities';
import { toJson } from '@/server/db/json-column';
import { readSnapshot } from '@/server/db/snapshot';
import { createBus } from '@/server/platform/live/bus';
import { rehearsable } from '@/server/platform/rehearsable';
import { FakeClock } from '../../support/fake-clock';
import { openTestDatabase, type TestDatabase } from '../../support/test-database';
import { onPostgres } from '../../support/test-postgres';

let database: TestDatabase;
const clock = new FakeClock();
beforeAll(async () => {
  database = await openTestDatabase({ clock });
});
beforeEach(() => database.reset());
afterAll(() => database.close());

async function names(sql: Sql = database): Promise<string[]> {
  const { rows } = await sql.query<{ name: string }>('SELECT name FROM "Zone" ORDER BY name');
  return rows.map(({ name }) => name);
}

const add = ({ prisma }: Sql, name: string) => prisma.zone.create({ data: { name } });
const find = ({ prisma }: Sql, name: string) => prisma.zone.findUnique({ where: { name } });
const KEY = { id: 'k', salt: new Uint8Array([0, 255]), step: 'active' };
const addWithKeys = ({ prisma }: Sql, name: string, create = [KEY]) =>
  prisma.zone.create({ data: { name, keys: { create } } });

describe('Prisma in a transaction', () => {
  test('shares its session with SQL, and commits with it', async () => {
    await database.transaction(async (sql) => {
      await add(sql, 'a');
      await sql.query(`INSERT INTO "Zone" (name) VALUES ('b')`);
      expect(await names(sql)).toEqual(['a', 'b']);
      expect(await find(sql, 'b')).toMatchObject({ name: 'b' });
    });
    expect(await names()).toEqual(['a', 'b']);
  });

  test('is rolled back with it, including nested writes', async () => {
    const failing = database.transaction(async (sql) => {
      await addWithKeys(sql, 'a');
      await add(sql, 'b');
      throw new Error('cancelled');
    });
    await expect(failing).rejects.toThrow('cancelled');
    expect(await names()).toEqual([]);
  });

  test('fails the commit after an ignored error, even one that PostgreSQL has not seen', async () => {
    const missing = { zone_id: { zone: 'a', id: 'missing' } };
    const failures = [
      (sql: Sql) => add(sql, 'a'),
      ({ prisma }: Sql) =>
        prisma.zone.update({ where: { name: 'a' }, data: { keys: { delete: missing } } }),
    ];
    for (const fail of failures) {
      const ignoring = database.transaction(async (sql) => {
        await add(sql, 'a');
        await expect(fail(sql)).rejects.toThrow();
      });
      await expect(ignoring).rejects.toThrow('rolled back instead of committed');
    }
    expect(await names()).toEqual([]);
  });

  test('does not commit a part of a call that was not awaited', async () => {
    let running: Promise<unknown> | undefined;
    const hasty = database.transaction(async (sql) => {
      running = addWithKeys(sql, 'a').catch((error: unknown) => error);
    });
    await expect(hasty).rejects.toThrow('was not awaited');
    expect(String(await running)).toContain('transaction is already closed');
    expect(await names()).toEqual([]);
  });

  test('rejects calls after it ends or times out', async () => {
    const ended = await database.transaction(async (sql) => sql);
    const started = Promise.withResolvers<Sql>();
    const stuck = database.transaction(async (sql) => {
      await add(sql, 'a');
      started.resolve(sql);
      await new Promise(() => undefined);
    });
    const outcome = expect(stuck).rejects.toMatchObject({ code: 'BUSY' });
    const expired = await started.promise;
    await clock.advance(60_000);
    await outcome;
    for (const sql of [ended, expired]) {
      await expect(add(sql, 'b')).rejects.toThrow('transaction is already closed');
      await expect(addWithKeys(sql, 'c')).rejects.toThrow('transaction is already closed');
    }
    expect(await names()).toEqual([]);
  });

  test('does not share a lookup with a simultaneous one from outside', async () => {
    const [written, start] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const before = start.promise.then(() => find(database, 'a'));
    const inside = database.transaction(async (sql) => {
      await add(sql, 'a');
      written.resolve();
      await start.promise;
      expect(await Promise.all([find(sql, 'a'), find(sql, 'b')])).toMatchObject([{}, null]);
      throw new Error('cancelled');
    });
    await written.promise;
    const after = start.promise.then(() => find(database, 'a'));
    start.resolve();
    await expect(inside).rejects.toThrow('cancelled');
    expect(await Promise.all([before, after])).toEqual([null, null]);
  });

  test('keeps concurrent transactions apart', async () => {
    const attempts = ['a', 'b', 'c', 'd'].map((name, index) =>
      database.transaction(async (sql) => {
        await addWithKeys(sql, name);
        expect(await find(sql, name)).not.toBeNull();
        if (index % 2 === 1) throw new Error('cancelled');
      }),
    );
    await Promise.allSettled(attempts);
    expect(await names()).toEqual(['a', 'c']);
  });

  test('takes part in a dry run and in a snapshot', async () => {
    await rehearsable({ database, bus: createBus() }, { isDryRun: true }, async (within) => {
      await add(within.database, 'a');
      await within.database.transaction((sql) => add(sql, 'b'));
      expect(await names(within.database)).toEqual(['a', 'b']);
    });
    expect(await readSnapshot(database, ({ prisma }) => prisma.zone.count())).toBe(0);
  });
});

describe('Prisma outside a transaction', () => {
  test('keeps a nested write atomic', async () => {
    await expect(addWithKeys(database, 'a', [KEY, KEY])).rejects.toMatchObject({ code: '23505' });
    expect(await names()).toEqual([]);
  });

  test('cannot be used from inside one', async () => {
    for (const attempt of [find, add, addWithKeys]) {
      const nested = database.transaction(() => attempt(database, 'a'));
      await expect(nested).rejects.toThrow('ran outside the open transaction');
    }
  });
});

describe.each([
  ['outside', <Result>(work: (sql: Sql) => Promise<Result>) => work(database)],
  ['inside', <Result>(work: (sql: Sql) => Promise<Result>) => database.transaction(work)],
])('%s a transaction', (_, run) => {
  test('errors are those of SQL', async () => {
    await add(database, 'a');
    await expect(run((sql) => add(sql, 'a'))).rejects.toMatchObject({
      code: '23505',
      constraint: 'Zone_pkey',
    });
    await expect(run((sql) => add(sql, 'a\0'))).rejects.toMatchObject({ code: '22021' });
  });

  test('an undefined condition is an error instead of matching every row', async () => {
    await add(database, 'a');
    const name = undefined as never;
    for (const where of [{ name }, { name: { in: name } }, { OR: [{ name }] }]) {
      const deleting = run(({ prisma }) => prisma.zone.deleteMany({ where }));
      await expect(deleting).rejects.toThrow('is undefined');
    }
    await expect(run((sql) => find(sql, name))).rejects.toThrow('where.name is undefined');
    expect(await names()).toEqual(['a']);
  });
});

test.runIf(onPostgres)('a lost connection reaches the caller as BUSY', async () => {
  await using own = await openTestDatabase({ clock: new FakeClock() });
  let failure: unknown;
  const losing = own.transaction(async (sql) => {
    await sql.query('SELECT pg_terminate_backend(pg_backend_pid())').catch(() => undefined);
    failure = await add(sql, 'a').catch((error: unknown) => error);
  });
  await expect(losing).rejects.toThrow();
  expect(AppError.is(failure) && failure.code).toBe('BUSY');
});

test('a closed database reaches the caller as the same AppError as through SQL', async () => {
  const own = await openTestDatabase({ clock: new FakeClock() });
  await own.close();
  const expected = await own.query('SELECT 1').catch((error: unknown) => error);
  for (const attempt of [find, addWithKeys]) {
    const failure = await attempt(own, 'a').catch((error: unknown) => error);
    expect(AppError.is(failure)).toBe(true);
    expect(failure).toEqual(expected);
  }
});

describe('values', () => {
  const saveState = (prisma: Entities, value: unknown) => {
    const state = toJson(value);
    return prisma.jobState.upsert({
      where: { job: 'j' },
      create: { job: 'j', state },
      update: { state },
    });
  };

  test.each([
    'null',
    '"null"',
    '[]',
    '[0.30000000000000004,1e+21]',
    '{"$type":"DateTime","value":"x"}',
    '{"a":{"$type":"Param","value":"x"}}',
    '{"set":2,"toJSON":1,"__proto__":{"a":1}}',
  ])('the JSON %s is stored and read unchanged', async (text) => {
    const { state } = await saveState(database.prisma, JSON.parse(text));
    expect(JSON.stringify(state)).toBe(text);
    const { rows } = await database.query('SELECT FROM "JobState" WHERE state = $1::jsonb', [text]);
    expect(rows).toHaveLength(1);
  });

  test('concurrent upserts of a new row all succeed', async () => {
    await Promise.all([1, 2, 3, 4, 5, 6].map((value) => saveState(database.prisma, value)));
    expect(await database.prisma.jobState.count()).toBe(1);
  });

  test('times, bytes and large integers are those of SQL', async () => {
    const createdAt = new Date('2031-07-01T23:59:59.007Z');
    const salt = Buffer.from([9, 0, 255, 9]).subarray(1, 3);
    await addWithKeys(database, 'a', [{ ...KEY, salt, createdAt } as typeof KEY]);
    const serial = 2n ** 62n + 1n;
    await database.prisma.fleetSwitch.create({ data: { id: 'f', serial } });
    const { rows } = await database.query(
      'SELECT "createdAt", salt, serial FROM "ZoneKey", "FleetSwitch"',
    );
    expect(rows).toEqual([{ createdAt, salt, serial }]);
    const where = { zone_id: { zone: 'a', id: 'k' } };
    expect(await database.prisma.zoneKey.findUnique({ where })).toMatchObject({
      createdAt,
      salt: KEY.salt,
    });
    expect(await database.prisma.fleetSwitch.findFirst()).toMatchObject({ serial });
  });

  test('a lone surrogate is replaced, as it is through SQL', async () => {
    await add(database, 'a');
    const data = { note: 'a\ud800', raftFounders: ['b\ud800', 'NULL'] };
    expect(await database.prisma.zone.update({ where: { name: 'a' }, data })).toMatchObject({
      note: 'a\ufffd',
      raftFounders: ['b\ufffd', 'NULL'],
    });
  });
});
