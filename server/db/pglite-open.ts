import { PGlite } from '@electric-sql/pglite';
import type { DurableNodeFS, PgliteFileSystem } from './durable-node-fs';

export interface OpenPgliteOptions {
  /** `pglite.wasm`, compiled. */
  readonly wasm: WebAssembly.Module;
  /** Receives PostgreSQL's FATAL and PANIC log lines. */
  readonly onLog: (line: string) => void;
}

/**
 * Starts PostgreSQL in this thread on `fileSystem`, initialising it if it is empty.
 * @throws {Error} with PostgreSQL's last log line if it does not start
 */
export async function openPglite(
  fileSystem: PgliteFileSystem,
  { wasm, onLog }: OpenPgliteOptions,
): Promise<PGlite> {
  let lastLine: string | undefined;
  const onStderr = (line: string): boolean => {
    if (!LOGGED.test(line)) return false;
    lastLine = line;
    onLog(line);
    return false;
  };
  try {
    return await PGlite.create({
      fs: fileSystem,
      pgliteWasmModule: wasm,
      startParams: START,
      serializers,
      onStderr,
    });
  } catch (cause) {
    throw lastLine === undefined ? cause : new Error(lastLine, { cause });
  }
}

/**
 * Verifies that commits reach the disk. A PGlite update could otherwise bypass `DurableNodeFS`
 * unnoticed.
 * @throws {Error} if fsync is not requested or has no effect
 */
export async function assertDurable(
  pglite: PGlite,
  fileSystem: Pick<DurableNodeFS, 'syncs'>,
): Promise<void> {
  const { rows } = await pglite.query<{ fsync: string }>('SHOW fsync');
  if (rows[0]?.fsync !== 'on') {
    throw new Error(`self-test: PostgreSQL runs with fsync ${rows[0]?.fsync}, expected on`);
  }
  const before = fileSystem.syncs;
  await pglite.query(`SELECT pg_logical_emit_message(true, 'opsbro', 'self-test')`);
  if (fileSystem.syncs === before) {
    throw new Error('self-test: a commit was acknowledged without fsync, expected at least one');
  }
}

/**
 * Detects traps, aborts and stack overflows. PGlite swallows them and then returns empty results
 * without an error, even for INSERT.
 */
export function onCrash(pglite: PGlite, crashed: (reason: string) => void): void {
  const module = pglite.Module;
  const once = module._PostgresMainLoopOnce;
  module._PostgresMainLoopOnce = () => {
    try {
      once();
    } catch (thrown) {
      if (!isOrdinaryError(thrown)) crashed(String(thrown));
      throw thrown;
    }
  };
}

/** PostgreSQL's `siglongjmp` to its main loop, which follows every rejected statement. */
function isOrdinaryError(thrown: unknown): boolean {
  return typeof thrown === 'object' && thrown !== null && 'status' in thrown
    ? thrown.status === LONGJMP
    : false;
}

const LONGJMP = 100;

const LOGGED = /\b(FATAL|PANIC):/;

/**
 * PGlite serialises byte arrays as text by default. Non-string results are sent in binary, although
 * its types omit this, which saves 40% of the CPU time of a 240 kB insert.
 */
const serializers = {
  17: (bytes: Uint8Array) => bytes as unknown as string,
};

/**
 * Small memory, bounded WAL, real fsync. Without `max_wal_size` the WAL was seen to grow to 1.3 GB,
 * since PGlite has no background checkpointer.
 */
const START = [
  ...PGlite.defaultStartParams.filter((parameter) => parameter !== '-F'),
  ...[
    'fsync=on',
    'full_page_writes=on',
    // A lower level would omit changes that `copyFiles` needs from the WAL.
    'wal_level=replica',
    'wal_sync_method=fsync',
    'shared_buffers=16MB',
    'wal_buffers=1MB',
    'max_wal_size=64MB',
    'min_wal_size=32MB',
    // ANALYZE samples 300 rows per unit and blocks all other queries.
    'default_statistics_target=25',
    'log_min_messages=fatal',
    'log_min_error_statement=panic',
  ].flatMap((setting) => ['-c', setting]),
];
