import { createHash } from 'node:crypto';
import { type Lease, LOCK_LIMITS, type LockRequest } from './lock-table';

/**
 * The records of commands that run once per zone are leases that never expire. Each has the name
 * of a job's claim, so that an older leader also keeps it for a month.
 */
const PREFIX = 'opsbro/once/opsbro/rule/';
const RESERVATION_PREFIX = 'opsbro/rule/';
const SUCCEEDED = 'succeeded';
/** An owner has room for the keys of this many successful runs. */
const LIST_LENGTH = 15;
const RESERVATION_MS = 30_000;

/** The rest of the lock table stays free for locks and jobs. */
export const RUN_RECORDS_MAX = LOCK_LIMITS.holders / 2;

type Acquisition = Extract<LockRequest, { op: 'acquire' }>;
type Release = Extract<LockRequest, { op: 'release' }>;
type Lock = Pick<Lease, 'name' | 'owner'>;

/** One process of an agent. */
export interface Runner {
  readonly host: string;
  readonly id: string;
}

/** What a zone knows about one rule and value. */
export interface RunRecord {
  readonly hasSucceeded: boolean;
  /** The host that is about to run the command, or is running it. */
  readonly reservedBy: Runner | undefined;
  readonly latest: Attempt | undefined;
}

export interface Attempt {
  /** Numbered from 1. */
  readonly attempt: number;
  readonly runner: Runner;
  readonly hasFailed: boolean;
}

export function isRunRecord({ name }: Pick<Lock, 'name'>): boolean {
  return name.startsWith(PREFIX);
}

export function runKey(parts: readonly string[]): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('base64url').slice(0, 12);
}

/** An ordinary lease, which its holder renews. */
export function reservation(key: string, runner: Runner): Acquisition {
  return { ...ownLease(RESERVATION_PREFIX + key, runner), ttlMs: RESERVATION_MS };
}

export function attemptRecord(
  key: string,
  attempt: number,
  state: 'started' | 'failed',
  runner: Runner,
): Acquisition {
  return ownLease(`${PREFIX}${key}.${attempt}.${state}/run`, runner);
}

/** Any host can write or merge these, so they have a fixed holder. */
export function successRecord(keys: readonly string[]): Acquisition {
  const name = `${PREFIX}${runKey(keys)}.${SUCCEEDED}/run`;
  return { ...terms(name), holder: SUCCEEDED, owner: keys.join(' ') };
}

export function releaseOf({ name, holder }: Acquisition): Release {
  return { op: 'release', name, holder };
}

export function readRunRecord(key: string, locks: readonly Lock[]): RunRecord {
  const reserved = locks.find(({ name }) => name === RESERVATION_PREFIX + key);
  const [latest] = attemptsOf(key, locks).sort(
    (one, other) => other.attempt - one.attempt || Number(other.hasFailed) - Number(one.hasFailed),
  );
  return {
    hasSucceeded: successLists(locks).some((keys) => keys.includes(key)),
    reservedBy: reserved && runnerOf(reserved),
    latest,
  };
}

/**
 * Frees the lock table: a result replaces the earlier records of its run, and single successes are
 * merged. Each request may only be sent after the previous one has succeeded.
 */
export function compaction(key: string, locks: readonly Lock[]): LockRequest[] {
  const { hasSucceeded, latest } = readRunRecord(key, locks);
  const isReplaced = ({ attempt, hasFailed }: Attempt): boolean =>
    hasSucceeded || (latest?.hasFailed === true && (attempt < latest.attempt || !hasFailed));
  const attempts = attemptsOf(key, locks)
    .filter(isReplaced)
    .map(({ attempt, hasFailed, runner }) =>
      releaseOf(attemptRecord(key, attempt, hasFailed ? 'failed' : 'started', runner)),
    );
  const singles = successLists(locks)
    .filter(({ length }) => length === 1)
    .slice(0, LIST_LENGTH);
  if (singles.length < LIST_LENGTH) return attempts;
  const merged = successRecord(singles.flat().sort());
  return [...attempts, merged, ...singles.map((keys) => releaseOf(successRecord(keys)))];
}

function attemptsOf(key: string, locks: readonly Lock[]): Attempt[] {
  return locks
    .filter(({ name }) => name.startsWith(`${PREFIX}${key}.`))
    .flatMap((lock) => {
      const [, attempt, state] = /\.(\d+)\.(started|failed)\/run$/.exec(lock.name) ?? [];
      if (attempt === undefined) return [];
      return { attempt: Number(attempt), runner: runnerOf(lock), hasFailed: state === 'failed' };
    });
}

function successLists(locks: readonly Lock[]): string[][] {
  return locks
    .filter((lock) => isRunRecord(lock) && lock.name.endsWith(`.${SUCCEEDED}/run`))
    .map(({ owner }) => owner.split(' '));
}

/** The owner includes the holder, so that another host can remove the record. */
function ownLease(name: string, { host, id }: Runner): Acquisition {
  return { ...terms(name), holder: id, owner: `${host.slice(0, 128)} ${id}` };
}

function runnerOf({ owner }: Lock): Runner {
  const at = owner.lastIndexOf(' ');
  return { host: owner.slice(0, at), id: owner.slice(at + 1) };
}

function terms(name: string): Omit<Acquisition, 'holder' | 'owner'> {
  return { op: 'acquire', name, limit: 1, ttlMs: LOCK_LIMITS.ttlMsMax };
}
