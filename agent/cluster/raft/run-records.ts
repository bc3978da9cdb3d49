import { createHash } from 'node:crypto';
import { type Lease, LOCK_LIMITS, type LockRequest } from './lock-table';

/**
 * The records of commands that run once per zone are leases that never expire. Each has the name
 * of a job's claim, so that a leader of version 0.4.0 also keeps it for a month.
 */
const PREFIX = 'opsbro/once/opsbro/rule/';
const RESERVATION_PREFIX = 'opsbro/rule/';
const SUCCEEDED = 'succeeded';
/** An owner has room for the keys of this many successful runs. */
const LIST_LENGTH = 15;
const RESERVATION_MS = 30_000;
/** A run's key starts with that of its rule. */
const RULE_KEY_LENGTH = 8;
/** How many lists of successes, and how many unsuccessful attempts, a rule keeps. */
const KEPT = { usual: 21, crowded: 3 };
/** From this number of records, rules keep fewer. */
const CROWDED_RECORDS = 400;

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

export function runKey(zone: string, rule: string, item: string, value: string): string {
  return digest([rule]).slice(0, RULE_KEY_LENGTH) + digest([zone, rule, item, value]);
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

/**
 * Any host can write or merge these, so they have a fixed holder.
 * @param keys runs of one rule
 */
export function successRecord(keys: readonly string[]): Acquisition {
  const name = `${rulePrefix(keys[0] ?? '')}${digest(keys)}.${SUCCEEDED}/run`;
  const owner = keys.map((key) => key.slice(RULE_KEY_LENGTH)).join(' ');
  return { ...terms(name), holder: SUCCEEDED, owner };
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
    hasSucceeded: successLists(key, locks).some((keys) => keys.includes(key)),
    reservedBy: reserved && runnerOf(reserved),
    latest,
  };
}

/**
 * Frees the lock table: a result replaces the earlier records of its run, and a rule's successes
 * are merged. Each request may only be sent after the previous one has succeeded.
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
  const [one, other] = successLists(key, locks)
    .filter(({ length }) => length < LIST_LENGTH)
    .sort((a, b) => a.length - b.length);
  if (one === undefined || other === undefined) return attempts;
  const keys = [...new Set([...one, ...other])].sort();
  if (keys.length > LIST_LENGTH) return attempts;
  // A list is only replaced by a longer one, so concurrent merges cannot remove each other's result.
  const parts = [one, other].filter(({ length }) => length < keys.length);
  return [...attempts, successRecord(keys), ...parts.map((part) => releaseOf(successRecord(part)))];
}

/** Renews a run's records, which moves them to the end of the lock table, away from eviction. */
export function refresh(key: string, locks: readonly Lock[]): LockRequest[] {
  return oldRecords(key, locks, KEPT.crowded - 1)
    .filter((lock) => keysOf(lock).includes(key))
    .map((lock) => ({ op: 'renew', name: lock.name, holder: holderOf(lock) }));
}

/**
 * Removes the least recently used records of one rule, before it runs with a new value.
 * @param deployed the runs of all items of the rule, whose records stay
 */
export function eviction(
  key: string,
  deployed: ReadonlySet<string>,
  locks: readonly Lock[],
): LockRequest[] {
  const isCrowded = locks.filter(isRunRecord).length >= CROWDED_RECORDS;
  const names = new Set(locks.map(({ name }) => name));
  const isUsed = (each: string): boolean =>
    deployed.has(each) || names.has(RESERVATION_PREFIX + each);
  return oldRecords(key, locks, isCrowded ? KEPT.crowded : KEPT.usual)
    .filter((lock) => !keysOf(lock).some(isUsed))
    .map((lock) => ({ op: 'release', name: lock.name, holder: holderOf(lock) }));
}

/** The records of a run's rule, except the last lists and the last attempts in the lock table. */
function oldRecords(key: string, locks: readonly Lock[], kept: number): Lock[] {
  const records = locks.filter(({ name }) => name.startsWith(rulePrefix(key)));
  return [records.filter(isList), records.filter((lock) => !isList(lock))].flatMap((kind) =>
    kind.slice(0, -kept),
  );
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

/** The successes of a run's rule. */
function successLists(key: string, locks: readonly Lock[]): string[][] {
  return locks.filter((lock) => lock.name.startsWith(rulePrefix(key)) && isList(lock)).map(keysOf);
}

function isList({ name }: Lock): boolean {
  return name.endsWith(`.${SUCCEEDED}/run`);
}

/** The runs that a record is about. */
function keysOf(lock: Lock): string[] {
  const key = lock.name.slice(PREFIX.length, lock.name.indexOf('.'));
  if (!isList(lock)) return [key];
  return lock.owner.split(' ').map((rest) => key.slice(0, RULE_KEY_LENGTH) + rest);
}

function holderOf(lock: Lock): string {
  return isList(lock) ? SUCCEEDED : runnerOf(lock).id;
}

function rulePrefix(key: string): string {
  return PREFIX + key.slice(0, RULE_KEY_LENGTH);
}

function digest(parts: readonly string[]): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('base64url').slice(0, 12);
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
