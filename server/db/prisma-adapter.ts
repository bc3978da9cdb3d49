import { AsyncLocalStorage } from 'node:async_hooks';
import type {
  SqlDriverAdapter,
  SqlDriverAdapterFactory,
  SqlQuery,
  SqlQueryable,
  Transaction,
} from '@prisma/driver-adapter-utils';
import { assertCommitted, type Connection, type Session } from './connection';

export type RunStatement = (
  text: string,
  values: readonly unknown[],
) => ReturnType<Session['query']>;

/** Creates a database-specific Prisma adapter on top of a statement runner. */
export type Translate = (run: RunStatement) => Promise<SqlQueryable>;

const adapterName = 'opsbro';

/** One operation on a model, which may need several statements. */
export interface PrismaCall {
  /** Set inside a transaction. */
  readonly run: RunStatement | undefined;
  /** The first error of the database, which Prisma replaces with one of its own. */
  failure?: unknown;
}

/** Prisma passes no context to its adapter. */
export const prismaCalls = new AsyncLocalStorage<PrismaCall>();

/**
 * Runs Prisma on the shared connections. Statements and values use the database's adapter.
 * Transactions bypass it, so that a COMMIT answered with ROLLBACK is reported as a failure.
 */
export function prismaAdapter(
  connection: Connection,
  translate: Translate,
): SqlDriverAdapterFactory {
  return {
    provider: 'postgres',
    adapterName,
    async connect(): Promise<SqlDriverAdapter> {
      const single = await translate((text, values) =>
        recordFailure(
          prismaCalls.getStore()?.run?.(text, values) ??
            connection.run((session) => session.query(text, values)),
        ),
      );
      return {
        provider: 'postgres',
        adapterName,
        queryRaw: (query) => single.queryRaw(query),
        executeRaw: (query) => single.executeRaw(query),
        executeScript: (script) => connection.run(async (session) => void session.script(script)),
        startTransaction: async () =>
          prismaCalls.getStore()?.run === undefined
            ? await startTransaction(connection, translate)
            : joinTransaction(single),
        getConnectionInfo: () => ({ supportsRelationJoins: true }),
        dispose: async () => undefined,
      };
    },
  };
}

async function startTransaction(
  connection: Connection,
  translate: Translate,
): Promise<Transaction> {
  const session = await recordFailure(connection.begin());
  const inside = await translate(async (text, values) => {
    const result = await recordFailure(session.query(text, values));
    if (text === 'COMMIT') assertCommitted(result);
    return result;
  });
  const end = async (text: string) => {
    try {
      await inside.executeRaw(statement(text));
    } finally {
      session.end();
    }
  };
  try {
    await inside.executeRaw(statement('BEGIN'));
  } catch (error) {
    session.end();
    throw error;
  }
  return transactionOf(inside, end);
}

/** The enclosing transaction commits, and does so only if the call succeeds. */
function joinTransaction(inside: SqlQueryable): Transaction {
  return transactionOf(inside, async () => undefined);
}

function transactionOf(inside: SqlQueryable, end: (text: string) => Promise<void>): Transaction {
  return {
    provider: 'postgres',
    adapterName,
    options: { usePhantomQuery: true },
    queryRaw: (query) => inside.queryRaw(query),
    executeRaw: (query) => inside.executeRaw(query),
    commit: () => end('COMMIT'),
    rollback: () => end('ROLLBACK'),
  };
}

async function recordFailure<Result>(work: Promise<Result>): Promise<Result> {
  try {
    return await work;
  } catch (error) {
    const call = prismaCalls.getStore();
    if (call !== undefined) call.failure ??= error;
    throw error;
  }
}

function statement(sql: string): SqlQuery {
  return { sql, args: [], argTypes: [] };
}
