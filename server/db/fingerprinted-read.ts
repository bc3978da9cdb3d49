import type { Sql } from './database';

/**
 * An aggregate that hashes these columns of all rows, in any order. The rows must be distinct.
 * A record's hash is linear in its columns, so it is hashed again to detect swapped values.
 */
export function fingerprintSql(columns: string): string {
  return `bit_xor(hashtextextended(hash_record_extended(ROW(${columns}), 0)::text, 0))`;
}

export interface FingerprintedSource<Value> {
  /** A cheap read whose result changes with everything that `read` depends on. */
  fingerprint(sql: Sql): Promise<string>;
  read(sql: Sql): Promise<Value>;
}

/**
 * Keeps the result of an expensive read while its inputs are unchanged. Every call checks them in
 * the database, so it needs no event for the passing of time or a write by another server.
 */
export class FingerprintedRead<Value> {
  #kept: { readonly fingerprint: string; readonly value: Value } | undefined;

  /** @param snapshot from `readSnapshot`, so that the value belongs to its fingerprint */
  async get(snapshot: Sql, source: FingerprintedSource<Value>): Promise<Value> {
    const fingerprint = await source.fingerprint(snapshot);
    if (this.#kept?.fingerprint === fingerprint) return this.#kept.value;
    const value = await source.read(snapshot);
    this.#kept = { fingerprint, value };
    return value;
  }
}
