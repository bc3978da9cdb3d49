import { setFlagsFromString } from 'node:v8';
import { isMainThread, parentPort, workerData } from 'node:worker_threads';
import type { PGlite } from '@electric-sql/pglite';
import { createDataDirectory } from './create-data-directory';
import { DurableNodeFS } from './durable-node-fs';
import { assertDurable, onCrash, openPglite } from './pglite-open';
import { PgliteStatements } from './pglite-statements';
import type { WorkerData } from './start-worker';
import type {
  StatementFailure,
  StatementResult,
  ThreadMessage,
  ThreadRequest,
} from './thread-message';
import { assertNotTruncated } from './truncation-check';

// The PostgreSQL thread, which receives one statement per message from `PgliteThread`. Run as a
// process, it creates a database in the given directory and exits; see `createDatabase`.

if (isMainThread) await create(process.argv[2] ?? '');
else await serve(workerData);

async function create(directory: string): Promise<void> {
  // Most of the code runs once, so optimising it takes a third longer overall.
  setFlagsFromString('--liftoff-only');
  try {
    await createDataDirectory(directory);
    // PGlite sets an exit code of its own.
    process.exit(0);
  } catch (error) {
    process.stderr.write(error instanceof Error ? error.message : String(error));
    process.exit(1);
  }
}

async function serve({ directory, wasm }: WorkerData): Promise<void> {
  const fileSystem = new DurableNodeFS(directory);
  const pglite = await openPglite(fileSystem, { wasm, onLog });
  onCrash(pglite, die);
  await assertDurable(pglite, fileSystem);
  await assertNotTruncated(pglite);
  const { rows } = await pglite.query<{ version: string }>('SELECT version()');
  const statements = new PgliteStatements(pglite);
  parentPort?.on('message', (request: ThreadRequest) => {
    void answer(pglite, statements, request);
  });
  post({ kind: 'ready', version: rows[0]?.version ?? '' });
}

async function answer(
  pglite: PGlite,
  statements: PgliteStatements,
  request: ThreadRequest,
): Promise<void> {
  try {
    if (request.kind === 'close') {
      await pglite.close();
      return post({ kind: 'result', result: NOTHING });
    }
    const result =
      request.kind === 'query'
        ? await statements.query(request.text, request.values)
        : await statements.script(request.text);
    post(toReply(result));
  } catch (error) {
    const failure = toFailure(error);
    if (failure.severity === 'FATAL' || failure.severity === 'PANIC') return die(failure.message);
    post({ kind: 'failure', failure });
  }
}

function toReply(result: StatementResult | undefined): ThreadMessage {
  // Otherwise empty SQL would appear to succeed.
  if (result === undefined) return { kind: 'failure', failure: { message: EMPTY } };
  return { kind: 'result', result };
}

function toFailure(error: unknown): StatementFailure {
  if (!(error instanceof Error)) return { message: String(error) };
  const failure: Record<string, string> = { message: error.message };
  for (const key of FAILURE_FIELDS) {
    const value: unknown = Reflect.get(error, key);
    if (typeof value === 'string') failure[key] = value;
  }
  return { message: error.message, ...failure };
}

/** Memory may be corrupt, so no further responses or writes are allowed. */
function die(reason: string): never {
  post({ kind: 'crashed', reason });
  process.exit(70);
}

function onLog(line: string): void {
  post({ kind: 'log', line });
}

function post(message: ThreadMessage): void {
  parentPort?.postMessage(message);
}

const EMPTY = 'the statement is empty, expected SQL';

const NOTHING: StatementResult = { fields: [], rows: [], affected: 0, command: '' };

const FAILURE_FIELDS = [
  'code',
  'severity',
  'detail',
  'hint',
  'schema',
  'table',
  'column',
  'constraint',
] as const;
