/** Why the calls of a file may run text that cannot be derived. Its other calls are still checked. */
export type Exceptions = Readonly<Record<string, string>>;

const DRIVER = "Passes on its callers' statements.";
const TRANSFER = 'Copies any table, with names from the catalog.';

/** Only for statements that do not depend on the current schema. An unused entry fails the check. */
export const EXCEPTIONS: Exceptions = {
  'server/access/auth/login-attempt-store.ts': 'Runs the statements of rate-limiter-flexible.',
  'server/db/migrate.ts': 'Runs the migration files.',
  'server/db/pglite-database.ts': DRIVER,
  'server/db/postgres-database.ts': DRIVER,
  'server/db/prisma-adapter.ts': 'Runs the statements that Prisma generates.',
  'server/db/session-sql.ts': DRIVER,
  'server/db/transaction.ts': DRIVER,
  'server/db/transfer/load-database.ts': TRANSFER,
  'server/db/transfer/read-database.ts': TRANSFER,
  'server/db/transfer/transfer-session.ts': TRANSFER,
};
