import type { Session } from '../connection';

/** A dedicated connection for the duration of a transfer. */
export interface TransferSession extends Session {
  readonly kind: 'pglite' | 'postgres';
  /** The name in messages: a directory, or `ops@host:5432/opsbro`. */
  readonly name: string;
  close(): Promise<void>;
}

/** A query's rows in PostgreSQL's text format. */
export async function rowsOf(
  session: Session,
  text: string,
  values: readonly unknown[] = [],
): Promise<readonly (readonly (string | null)[])[]> {
  return (await session.query(text, values)).rows;
}
