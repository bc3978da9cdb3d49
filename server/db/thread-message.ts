/** A request to the thread. Only one is outstanding at a time. */
export type ThreadRequest =
  /** One statement with `$1 …` parameters. */
  | { readonly kind: 'query'; readonly text: string; readonly values: readonly unknown[] }
  /** Statements without parameters. Returns the last result. */
  | { readonly kind: 'script'; readonly text: string }
  | { readonly kind: 'close' };

/** A result with unparsed text values, which the main thread parses. */
export interface StatementResult {
  readonly fields: readonly ResultField[];
  readonly rows: readonly (readonly (string | null)[])[];
  readonly affected: number;
  /** The first word of the command tag, such as `SELECT` or `ROLLBACK`. */
  readonly command: string;
}

const WRITES: ReadonlySet<string> = new Set(['INSERT', 'UPDATE', 'DELETE', 'MERGE']);

/** @param count the number in the command tag; for SELECT it counts rows read, not affected */
export function affectedRows(command: string, count: number): number {
  return WRITES.has(command) ? count : 0;
}

interface ResultField {
  readonly name: string;
  /** The OID in `pg_type`. */
  readonly type: number;
}

/** A statement that PostgreSQL rejected. */
export interface StatementFailure {
  readonly message: string;
  /** SQLSTATE; absent if a value could not be serialised. */
  readonly code?: string;
  readonly severity?: string;
  readonly detail?: string;
  readonly hint?: string;
  readonly schema?: string;
  readonly table?: string;
  readonly column?: string;
  readonly constraint?: string;
}

export type ThreadMessage =
  /** The first message, sent once PostgreSQL has started. */
  | { readonly kind: 'ready'; readonly version: string }
  | { readonly kind: 'result'; readonly result: StatementResult }
  | { readonly kind: 'failure'; readonly failure: StatementFailure }
  /** A line that PostgreSQL wrote to its log: FATAL and PANIC only. */
  | { readonly kind: 'log'; readonly line: string }
  /** The thread is exiting because its memory may be corrupt. */
  | { readonly kind: 'crashed'; readonly reason: string };
