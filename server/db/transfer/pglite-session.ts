import type { PGlite, Results } from '@electric-sql/pglite';
import { NodeFS } from '@electric-sql/pglite/nodefs';
import { removeStalePidFile } from '../data-directory';
import { DurableNodeFS, type PgliteFileSystem } from '../durable-node-fs';
import { onCrash, openPglite } from '../pglite-open';
import { postgresqlCode } from '../postgresql-code';
import type { StatementResult } from '../thread-message';
import { assertNotTruncated } from '../truncation-check';
import type { TransferSession } from './transfer-session';

/**
 * Opens the embedded database in this thread, for a single-purpose process that holds its lock.
 * @throws {Error} with PostgreSQL's message
 */
export function openPgliteSession(directory: string): Promise<TransferSession> {
  return openSession(directory, new DurableNodeFS(directory));
}

/**
 * The same without fsync, for a database that is deleted after use. If that happens before the
 * kernel writes its pages back, they never reach the disk.
 */
export function openScratchSession(directory: string): Promise<TransferSession> {
  return openSession(directory, new NodeFS(directory));
}

async function openSession(directory: string, files: PgliteFileSystem): Promise<TransferSession> {
  removeStalePidFile(directory);
  const wasm = await postgresqlCode();
  const pglite = await openPglite(files, { wasm, onLog: () => undefined });
  onCrash(pglite, (reason) => {
    throw new Error(`PostgreSQL crashed: ${reason}`);
  });
  await assertNotTruncated(pglite).catch(async (error: unknown) => {
    await pglite.close();
    throw error;
  });
  return pgliteSession(pglite, directory);
}

/** The parts of PGlite that a session needs; older majors have them too. */
export type SessionPglite = Pick<PGlite, 'query' | 'exec' | 'close' | 'parsers'>;

export function pgliteSession(pglite: SessionPglite, directory: string): TransferSession {
  const asText = (text: string) => text;
  const parsers = Object.fromEntries(Object.keys(pglite.parsers).map((type) => [type, asText]));
  const options = { rowMode: 'array', parsers } as const;
  return {
    kind: 'pglite',
    name: directory,
    query: async (text, values) =>
      toResult(await pglite.query(text, values === undefined ? [] : [...values], options)),
    script: async (text) => toResult((await pglite.exec(text, options)).at(-1)),
    close: () => pglite.close(),
  };
}

function toResult(result: Results<unknown> | undefined): StatementResult {
  const { fields = [], rows = [], affectedRows: affected = 0, command = '' } = result ?? {};
  return {
    fields: fields.map(({ name, dataTypeID }) => ({ name, type: dataTypeID })),
    rows: rows as (string | null)[][],
    affected,
    command,
  };
}
