import { AsyncLocalStorage } from 'node:async_hooks';
import { setImmediate } from 'node:timers/promises';
import { vi } from 'vitest';
import { PgliteConnection } from '@/server/db/pglite-connection';
import { PostgresConnection } from '@/server/db/postgres-connection';
import { onPostgres } from '../../../support/test-postgres';

interface DatabaseWork {
  /** With those of Prisma, and without BEGIN and COMMIT. */
  statements: number;
  rows: number;
  /** How often in sequence it waits for a database that is always busy with other work. */
  waits: number;
}

/** Counts what `work` requests from the database. Background jobs are not counted. */
export async function databaseWorkOf(work: () => Promise<unknown>): Promise<DatabaseWork> {
  const counted = { statements: 0, rows: 0, waits: 0 };
  const own = new AsyncLocalStorage<boolean>();
  const waiting: (() => void)[] = [];
  let open = 0;
  const { prototype } = onPostgres ? PostgresConnection : PgliteConnection;
  const { begin } = prototype;
  const spy = vi.spyOn(prototype, 'begin').mockImplementation(async function (this: never) {
    if (!own.getStore()) return begin.call(this);
    await new Promise<void>((resolve) => waiting.push(resolve));
    const session = await begin.call(this);
    return {
      ...session,
      async query(text, values) {
        const result = await session.query(text, values);
        counted.statements += 1;
        counted.rows += result.rows.length;
        return result;
      },
      end() {
        session.end();
        open -= 1;
      },
    };
  });
  let isDone = false;
  const done = own.run(true, work).finally(() => {
    isDone = true;
  });
  // Admits all waiting sessions together, once the work can do nothing else.
  for (let idleTurns = 0; !isDone; await setImmediate()) {
    idleTurns = open === 0 && waiting.length > 0 ? idleTurns + 1 : 0;
    if (idleTurns < 5) continue;
    idleTurns = 0;
    counted.waits += 1;
    open = waiting.length;
    for (const admit of waiting.splice(0)) admit();
  }
  spy.mockRestore();
  own.disable();
  await done;
  return counted;
}
