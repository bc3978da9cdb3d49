import type { Session } from './connection';
import type { RawSql, SqlValue } from './database';
import { toObjects } from './values';

/** Wraps a session for stores, converting to and from JavaScript values. */
export function sqlOf(session: Pick<Session, 'query'>): RawSql {
  return {
    async query<Row>(text: string, values: readonly SqlValue[] = []) {
      const result = await session.query(text, values);
      return { rows: toObjects<Row>(result), affected: result.affected };
    },
  };
}
