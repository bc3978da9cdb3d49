import { type messages, type PGlite, parse, protocol } from '@electric-sql/pglite';
import { affectedRows, type StatementResult } from './thread-message';

const { serialize } = protocol;

/** A statement's description from when it was prepared. */
interface Described {
  /** The prepared statement's name. */
  readonly name: string;
  /** The parameter types, as OIDs in `pg_type`. */
  readonly types: readonly number[];
}

/** The LRU cache size. A plan takes on the order of 10 kB. */
const RETAINED_MAX = 200;

/** Commands that can change a prepared statement's columns or parameters. */
const REDEFINES = /^(ALTER|CREATE|DEALLOCATE|DISCARD|DO|DROP)\b/;

const WRITES = /\b(INSERT|UPDATE|DELETE)\b/;
/** The length that PostgreSQL assumes for a list in a reusable plan. */
const SHORT_LIST_MAX = 10;

const JSONB = 3802;
/** Binary jsonb is this byte and the text. PGlite measures a text parameter twice, in JavaScript. */
const JSONB_VERSION = '\x01';

/**
 * Runs prepared statements in one exchange (PostgreSQL manual, "Extended Query" and "Pipelining").
 * PGlite's `query` needs six and replans each time: 0.9 ms instead of 0.1 for a key lookup.
 */
export class PgliteStatements {
  readonly #pglite: PGlite;
  /** Keyed by SQL text, most recently used last. */
  readonly #retained = new Map<string, Described>();
  #named = 0;

  constructor(pglite: PGlite) {
    this.#pglite = pglite;
  }

  /**
   * Runs one statement with `$1 …` parameters.
   * @returns undefined for empty SQL
   * @throws {messages.DatabaseError} if PostgreSQL rejects it
   */
  async query(text: string, values: readonly unknown[]): Promise<StatementResult | undefined> {
    const { name, types } = await this.#describe(text);
    const written = values.map((value, place) => this.#write(value, types[place]));
    const bound = needsOwnPlan(text, values)
      ? [serialize.parse({ text }), serialize.bind({ values: written })]
      : [serialize.bind({ statement: name, values: written })];
    return this.#run([...bound, serialize.describe({ type: 'P' }), serialize.execute({})]);
  }

  /** Runs statements without parameters and returns the last result. */
  script(text: string): Promise<StatementResult | undefined> {
    return this.#run([serialize.query(text)]);
  }

  async #run(requests: readonly Uint8Array[]): Promise<StatementResult | undefined> {
    const results = resultsOf(await this.#exchange(requests));
    if (results.some(({ command }) => REDEFINES.test(command))) await this.#keepOnly(0);
    return results.at(-1);
  }

  async #describe(text: string): Promise<Described> {
    const described = this.#retained.get(text) ?? (await this.#prepare(text));
    this.#retained.delete(text);
    this.#retained.set(text, described);
    return described;
  }

  async #prepare(text: string): Promise<Described> {
    await this.#keepOnly(RETAINED_MAX - 1);
    this.#named += 1;
    const name = `s${this.#named}`;
    const answers = await this.#exchange([
      serialize.parse({ name, text }),
      serialize.describe({ type: 'S', name }),
    ]);
    return { name, types: parse.parseDescribeStatementResults(answers) };
  }

  async #keepOnly(count: number): Promise<void> {
    for (const [text, { name }] of this.#retained) {
      if (this.#retained.size <= count) return;
      this.#retained.delete(text);
      await this.#exchange([serialize.close({ type: 'S', name })]);
    }
  }

  #write(value: unknown, type = 0): string | Uint8Array | null {
    if (value === null || value === undefined) return null;
    if (type === JSONB && typeof value === 'string') return Buffer.from(JSONB_VERSION + value);
    return this.#pglite.serializers[type]?.(value) ?? String(value);
  }

  /** `syncToFs` is for browser file systems. Here PostgreSQL calls fsync itself. */
  #exchange(requests: readonly Uint8Array[]): Promise<messages.BackendMessage[]> {
    const bytes = Buffer.concat([...requests, serialize.sync()]);
    return this.#pglite.execProtocolStream(bytes, { syncToFs: false });
  }
}

/**
 * A plan that is good for a list of three may take minutes for ten thousand. Writes find their rows
 * by key, so a plan for a few keys is reusable. The plan of a read also depends on its other filters.
 */
function needsOwnPlan(text: string, values: readonly unknown[]): boolean {
  const lists = values.filter(Array.isArray);
  if (lists.length === 0) return false;
  return lists.some(({ length }) => length > SHORT_LIST_MAX) || !WRITES.test(text);
}

/** One result per completed statement. */
function resultsOf(answers: readonly messages.BackendMessage[]): StatementResult[] {
  const results: StatementResult[] = [];
  let fields: StatementResult['fields'] = [];
  let rows: (string | null)[][] = [];
  for (const answer of answers) {
    if (answer.name === 'dataRow') rows.push((answer as messages.DataRowMessage).fields);
    else if (answer.name === 'rowDescription') {
      const described = (answer as messages.RowDescriptionMessage).fields;
      fields = described.map(({ name, dataTypeID }) => ({ name, type: dataTypeID }));
    } else if (answer.name === 'commandComplete') {
      const [command = '', ...counts] = (answer as messages.CommandCompleteMessage).text.split(' ');
      results.push({
        fields,
        rows,
        command,
        affected: affectedRows(command, Number(counts.at(-1))),
      });
      [fields, rows] = [[], []];
    }
  }
  return results;
}
