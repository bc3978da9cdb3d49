import { type messages, type PGlite, parse, protocol } from '@electric-sql/pglite';
import { affectedRows, type StatementResult } from './thread-message';

const { serialize } = protocol;

/** What PostgreSQL said of a statement when it was first sent. */
interface Described {
  /** Under which it keeps statement and plan. */
  readonly name: string;
  /** Of its parameters, OIDs in `pg_type`. */
  readonly types: readonly number[];
}

/** Beyond so many, the statement that was used longest ago is let go; a plan takes some ten kilobytes. */
const KEPT_MAX = 200;

/** After these a statement may have other columns or parameters than before. */
const REDEFINES = /^(ALTER|CREATE|DEALLOCATE|DISCARD|DO|DROP)\b/;

/**
 * Runs prepared statements in one exchange (PostgreSQL manual, "Extended Query" and "Pipelining").
 * PGlite's `query` needs six and replans each time: 0.9 ms instead of 0.1 for a key lookup.
 */
export class PgliteStatements {
  readonly #pglite: PGlite;
  /** By text, the one used last at the end. */
  readonly #kept = new Map<string, Described>();
  #named = 0;

  constructor(pglite: PGlite) {
    this.#pglite = pglite;
  }

  /**
   * One statement with `$1 …` parameters.
   * @returns nothing for an empty text
   * @throws {messages.DatabaseError} when PostgreSQL refuses it
   */
  async query(text: string, values: readonly unknown[]): Promise<StatementResult | undefined> {
    const { name, types } = await this.#describe(text);
    const written = values.map((value, place) => this.#write(value, types[place]));
    // A plan that is good for a list of three may take minutes for ten thousand.
    const bound = values.some(Array.isArray)
      ? [serialize.parse({ text }), serialize.bind({ values: written })]
      : [serialize.bind({ statement: name, values: written })];
    return this.#run([...bound, serialize.describe({ type: 'P' }), serialize.execute({})]);
  }

  /** Any number of statements without parameters; the answer is that of the last. */
  script(text: string): Promise<StatementResult | undefined> {
    return this.#run([serialize.query(text)]);
  }

  async #run(requests: readonly Uint8Array[]): Promise<StatementResult | undefined> {
    const results = resultsOf(await this.#exchange(requests));
    if (results.some(({ command }) => REDEFINES.test(command))) await this.#keepOnly(0);
    return results.at(-1);
  }

  async #describe(text: string): Promise<Described> {
    const described = this.#kept.get(text) ?? (await this.#prepare(text));
    this.#kept.delete(text);
    this.#kept.set(text, described);
    return described;
  }

  async #prepare(text: string): Promise<Described> {
    await this.#keepOnly(KEPT_MAX - 1);
    this.#named += 1;
    const name = `s${this.#named}`;
    const answers = await this.#exchange([
      serialize.parse({ name, text }),
      serialize.describe({ type: 'S', name }),
    ]);
    return { name, types: parse.parseDescribeStatementResults(answers) };
  }

  async #keepOnly(count: number): Promise<void> {
    for (const [text, { name }] of this.#kept) {
      if (this.#kept.size <= count) return;
      this.#kept.delete(text);
      await this.#exchange([serialize.close({ type: 'S', name })]);
    }
  }

  #write(value: unknown, type = 0): string | null {
    if (value === null || value === undefined) return null;
    return this.#pglite.serializers[type]?.(value) ?? String(value);
  }

  /** `syncToFs` is for file systems of browsers; ours is synced by PostgreSQL itself. */
  #exchange(requests: readonly Uint8Array[]): Promise<messages.BackendMessage[]> {
    const bytes = Buffer.concat([...requests, serialize.sync()]);
    return this.#pglite.execProtocolStream(bytes, { syncToFs: false });
  }
}

/** One for each statement that was completed. */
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
