import { type LockSample, listSessions, sessionsWait } from '@/agent/collectors/service/lock-waits';
import { isServerError, type Session } from './session';

/** A connection and its InnoDB transaction. */
interface Thread {
  readonly id: number;
  readonly user: string;
  readonly db: string | null;
  readonly command: string;
  /** Since its statement began, or since it became idle. */
  readonly seconds: number;
  readonly state: string | null;
  readonly started: string | null;
  readonly row_wait_started: string | null;
}

/** Needs the PROCESS privilege. Statements are not read, because they may hold secrets. */
const THREADS = `
SELECT id AS id, user AS user, db AS db, command AS command, time AS seconds, state AS state,
  CAST(trx_started AS CHAR) AS started, CAST(trx_wait_started AS CHAR) AS row_wait_started
FROM information_schema.processlist
LEFT JOIN information_schema.innodb_trx ON trx_mysql_thread_id = id
WHERE command IN ('Query', 'Execute', 'Prepare', 'Sleep', 'Killed') ORDER BY time DESC, id`;

const GLOBAL_LOCK = 'the global read lock (FLUSH TABLES WITH READ LOCK or a backup)';
const ROW_LOCKS = 'row locks';
/** By thread state. A wait in GET_LOCK is intended. */
const LOCKS: readonly (readonly [RegExp, string])[] = [
  [/^Waiting for (?:backup|global read|commit) lock$/, GLOBAL_LOCK],
  [/^Waiting for .* metadata lock$/, 'metadata locks'],
  [/^Waiting for table (?:level lock|flush)$/, 'table locks'],
];

/** Which of these tables exist depends on the product, its version and its plugins. */
const ROW_BLOCKERS = [
  `SELECT DISTINCT trx_mysql_thread_id AS id FROM information_schema.innodb_lock_waits
  JOIN information_schema.innodb_trx ON trx_id = blocking_trx_id AND trx_rows_locked + trx_lock_structs > 0`,
  `SELECT DISTINCT trx_mysql_thread_id AS id FROM performance_schema.data_lock_waits
  JOIN information_schema.innodb_trx ON trx_id = blocking_engine_transaction_id`,
];
const METADATA_BLOCKERS = [
  `SELECT DISTINCT processlist_id AS id FROM performance_schema.metadata_locks AS held
  JOIN (SELECT DISTINCT object_type, object_schema, object_name
    FROM performance_schema.metadata_locks WHERE lock_status = 'PENDING') AS wanted
    ON held.object_type = wanted.object_type AND held.object_schema <=> wanted.object_schema
    AND held.object_name <=> wanted.object_name
  JOIN performance_schema.threads ON thread_id = held.owner_thread_id
  WHERE held.lock_status = 'GRANTED'`,
];
/** Without a known blocker, shorter waits may be ordinary contention. */
const WAIT_SECONDS_MIN = 3;

function lockOf({ state, row_wait_started, user }: Thread): string | undefined {
  // A replica that pauses for its backup has the replication check.
  if (user === 'system user') return undefined;
  return row_wait_started ? ROW_LOCKS : LOCKS.find(([form]) => form.test(state ?? ''))?.[1];
}

/** @throws if the server denies or lacks the list of transactions */
export async function readLocks(session: Session): Promise<LockSample | undefined> {
  const threads = (await session.rows(THREADS)) as unknown as readonly Thread[];
  const waiting = threads.filter(lockOf);
  const [longest] = waiting;
  if (longest === undefined) return undefined;
  const lock = lockOf(longest);
  const others = threads.filter((thread) => !lockOf(thread));
  const ids = await blockerIds(session, lock === ROW_LOCKS ? ROW_BLOCKERS : METADATA_BLOCKERS);
  const blockers = others.filter(({ id }) => ids.has(id));
  const where = longest.db === null ? '' : ` in ${longest.db}`;
  const cause =
    blockers.length > 0
      ? `, blocked by ${listSessions(blockers.map(describe))}`
      : `; possible blocker: ${listSessions(suspects(others, longest).map(describe)) || 'see SHOW PROCESSLIST'}`;
  return {
    sessions: waiting.length,
    keys: [
      ...blockers.flatMap(({ id, started }) => (started ? `${id} ${started}` : [])),
      ...waiting.flatMap(waitKey),
    ],
    text: `${sessionsWait(waiting.length)}${where} for ${lock}${cause}`,
  };
}

function waitKey(thread: Thread): string | [] {
  const { id, row_wait_started, seconds, state } = thread;
  if (row_wait_started) return `${id} waits since ${row_wait_started}`;
  return lockOf(thread) === GLOBAL_LOCK || seconds >= WAIT_SECONDS_MIN ? String(state) : [];
}

async function blockerIds(session: Session, statements: readonly string[]): Promise<Set<number>> {
  for (const statement of statements) {
    try {
      return new Set((await session.rows(statement)).map(({ id }) => Number(id)));
    } catch (error) {
      if (!isServerError(error)) throw error;
    }
  }
  return new Set();
}

/** The oldest transactions, then the connections whose last statement just preceded the wait. */
function suspects(others: readonly Thread[], longest: Thread): Thread[] {
  const open = others
    .filter(({ started }) => started !== null && lockOf(longest) !== GLOBAL_LOCK)
    .sort((a, b) => String(a.started).localeCompare(String(b.started)));
  const earlier = others.filter(({ seconds }) => seconds >= Math.max(1, longest.seconds)).reverse();
  return [...new Set([...open, ...earlier])];
}

function describe({ id, user, command, started }: Thread): string {
  const idle = started === null ? 'idle' : 'idle in transaction';
  return `connection ${id} (${user}, ${command === 'Sleep' ? idle : 'running a statement'})`;
}
