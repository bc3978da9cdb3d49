import type { ClientBase, CustomTypesConfig, QueryArrayConfig, QueryArrayResult } from 'pg';
import type { OpenSession } from './connection';
import { LockQueue } from './lock-queue';
import { asStatementFailure, connectionLost, isConnectionLost } from './postgres-failure';
import { affectedRows, type StatementResult } from './thread-message';

export interface PostgresSessionDeps {
  readonly client: ClientBase;
  /** The connection's configured statement timeout. */
  readonly limitMs: number;
  /** Called once if the connection becomes unusable. */
  readonly onLost: (error: unknown) => void;
  /** Called once when the session ends. */
  readonly release: (isLost: boolean) => void;
}

/** A session on one PostgreSQL connection. Values are returned as unparsed text. */
export function postgresSession(deps: PostgresSessionDeps): OpenSession {
  const { client, limitMs, release } = deps;
  const order = new LockQueue();
  let isLost = false;
  let ended = false;

  function lose(error: unknown): void {
    if (isLost) return;
    isLost = true;
    deps.onLost(error);
  }
  client.on('error', lose);

  async function run(statement: Statement): Promise<Answer> {
    if (ended) throw new Error('the transaction is already closed');
    if (isLost) throw connectionLost(undefined);
    try {
      return await client.query(statement);
    } catch (error) {
      if (isConnectionLost(error)) lose(error);
      throw asStatementFailure(error, limitMs);
    }
  }
  const ask = (statement: Statement) => order.run(async () => toResult(await run(statement)));

  return {
    query: (text, values) => ask({ ...EXTENDED, text, values: values.map(toParameter) }),
    script: (text) => ask({ ...SIMPLE, text }),
    end() {
      if (ended) return;
      ended = true;
      void order.run(async () => {
        client.off('error', lose);
        release(isLost || client.getTransactionStatus() !== 'I');
      });
    },
  };
}

type Statement = QueryArrayConfig<unknown[]>;

const asText = (value: string) => value;
const AS_TEXT = {
  rowMode: 'array',
  types: { getTypeParser: () => asText } as unknown as CustomTypesConfig,
} as const;

/** Allows only one statement, even without parameters. */
const EXTENDED = { ...AS_TEXT, queryMode: 'extended' } as const;
/** Allows multiple statements, without parameters. */
const SIMPLE = AS_TEXT;

type Answer = QueryArrayResult | readonly QueryArrayResult[];

function toResult(answer: Answer): StatementResult {
  const result = Array.isArray(answer) ? answer.at(-1) : answer;
  const { fields = [], rows = [], rowCount, command } = result ?? {};
  // Otherwise empty SQL would appear to succeed.
  if (!command) throw new Error('the statement is empty, expected SQL');
  const columns = fields.map(({ name, dataTypeID }: Field) => ({ name, type: dataTypeID }));
  const affected = affectedRows(command, rowCount ?? 0);
  return { fields: columns, rows, affected, command };
}

interface Field {
  readonly name: string;
  readonly dataTypeID: number;
}

/** Serialises dates in UTC, whereas pg would use the local time zone. */
function toParameter(value: unknown): unknown {
  if (value instanceof Date) return value.toISOString();
  return Array.isArray(value) ? value.map(toParameter) : value;
}
