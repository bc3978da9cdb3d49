import { PGlite } from '@electric-sql/pglite';
import type { Session } from '@/server/db/connection';
import { MIGRATIONS_DIRECTORY, migrate, readMigrations } from '@/server/db/migrate';
import { PgliteStatements } from '@/server/db/pglite-statements';

/** A column's name, with the quoted name of its table. */
export interface TableColumn {
  readonly table: string;
  readonly name: string;
}

const COLUMNS = `SELECT t.oid::regclass::text AS table, attname::text AS name
  FROM pg_class t JOIN pg_attribute ON attrelid = t.oid AND attnum > 0 AND NOT attisdropped
  WHERE relnamespace = 'public'::regnamespace AND relkind = 'r'`;

/** An empty database with every migration applied. It remembers the columns that they removed. */
export class Schema implements AsyncDisposable {
  readonly pglite = new PGlite('memory://');
  readonly #everSeen = new Map<string, TableColumn>();
  #current: readonly TableColumn[] = [];

  static async open(): Promise<Schema> {
    const schema = new Schema();
    await schema.pglite.waitReady;
    // Its methods return undefined only for empty SQL.
    const session = new PgliteStatements(schema.pglite) as Session;
    for (const { name } of readMigrations(MIGRATIONS_DIRECTORY)) {
      await migrate(session, MIGRATIONS_DIRECTORY, () => {}, name);
      await schema.#readColumns();
    }
    return schema;
  }

  /** Applies one more migration. */
  async change(sql: string): Promise<void> {
    await this.pglite.exec(sql);
    await this.#readColumns();
  }

  /** The names that existing tables no longer have. */
  formerColumns(): TableColumn[] {
    const keys = new Set(this.#current.map(keyOf));
    const tables = new Set(this.#current.map(({ table }) => table));
    return [...this.#everSeen.values()].filter(
      (column) => tables.has(column.table) && !keys.has(keyOf(column)),
    );
  }

  async #readColumns(): Promise<void> {
    this.#current = (await this.pglite.query<TableColumn>(COLUMNS)).rows;
    for (const column of this.#current) this.#everSeen.set(keyOf(column), column);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.pglite.close();
  }
}

function keyOf({ table, name }: TableColumn): string {
  return `${table}.${name}`;
}
