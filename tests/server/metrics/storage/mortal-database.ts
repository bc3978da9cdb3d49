import type { Database, Sql } from '@/server/db/database';
import { interceptedSql } from '../../../support/intercepted-sql';

export class Death extends Error {}

/** `before`: the statement never ran. `after`: it ran, but its response was lost. */
export type Moment = 'before' | 'after';

/**
 * A view of a real database whose process dies at its n-th step. Each statement is a step and so is
 * each commit; from then on every call fails, and what was not committed is rolled back.
 */
export function mortalDatabase(
  database: Database,
  stepsLeft: number,
  moment: Moment,
): Database & { readonly steps: () => number } {
  let steps = 0;

  async function step<Result>(work: () => Promise<Result>): Promise<Result> {
    steps += 1;
    if (steps > stepsLeft || (steps === stepsLeft && moment === 'before')) throw new Death();
    const result = await work();
    if (steps === stepsLeft) throw new Death();
    return result;
  }

  const mortal = (sql: Sql): Sql => interceptedSql(sql, step);
  return {
    ...database,
    ...mortal(database),
    steps: () => steps,
    async transaction(work) {
      // A crash before the commit fails the transaction; a crash after it loses the response.
      const result = await database.transaction(async (sql) => {
        const worked = await work(mortal(sql));
        if (steps + 1 === stepsLeft && moment === 'before') await step(async () => {});
        return worked;
      });
      return step(async () => result);
    },
  };
}
