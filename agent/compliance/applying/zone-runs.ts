import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { z } from 'zod';
import type { LockRequest, LockResult } from '@/agent/cluster/raft/lock-table';
import {
  type Attempt,
  attemptRecord,
  compaction,
  eviction,
  isRunRecord,
  RUN_RECORDS_MAX,
  type Runner,
  type RunRecord,
  readRunRecord,
  refresh,
  releaseOf,
  reservation,
  runKey,
  successRecord,
} from '@/agent/cluster/raft/run-records';
import { StoredState } from '@/agent/platform/stored-state';
import type { Cancel, Clock } from '@/common/base/clock';
import { HOUR_MS } from '@/common/base/duration';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { buildVersion, compareBuildVersions } from '@/common/fleet/agent-build';
import type { RaftStatus } from '@/common/fleet/raft-status';
import type { Hold } from '../planning/rule-outcome';
import type { Step } from '../planning/step';
import { PeerResults, type RunPeers } from './peer-results';

/** This host's zone. */
export interface RunZone {
  name(): string;
  hostName(): string;
  /** The version of a member's agent, if this host knows it. */
  versionOf(id: string): string | undefined;
  readonly peers: RunPeers;
  /** `undefined` unless Raft is running on this host. */
  raft():
    | { state(): Promise<RaftStatus>; lock(request: LockRequest): Promise<LockResult> }
    | undefined;
}

export interface ZoneRunsDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly directory: string;
  /** Absent without a running agent. */
  readonly zone: RunZone | undefined;
}

type RunState =
  | { readonly is: 'succeeded' }
  /** This host may start the attempt. */
  | { readonly is: 'open'; readonly attempt: number }
  | { readonly is: 'running'; readonly host: string }
  | {
      /** `lost`: it was started, and its host neither reports a result nor is still running it. */
      readonly is: 'failed' | 'lost';
      readonly attempt: number;
      readonly host: string;
      /** Only the host that ran it knows the reason. */
      readonly reason: string;
    }
  /** This zone has no record, but this host knows of a run in the zone that it was in before. */
  | { readonly is: 'moved'; readonly attempt: 0; readonly zone: string }
  | ({ readonly is: 'unavailable' } & Hold);

/** The status of one rule and value in this zone. */
export type ZoneRun = RunState & {
  readonly key: string;
  /** An operator has asked for another attempt. */
  readonly isRetried: boolean;
};

/** The rule, its item and the value. */
type RunIdentity = readonly [rule: string, item: string, value: string];

const unsuccessful = z.object({
  is: z.enum(['failed', 'lost']),
  attempt: z.int(),
  host: z.string(),
  reason: z.string(),
});

const stored = z.object({
  version: z.literal(1),
  /** The zones in which this host has stored results. */
  zones: z.array(z.string()),
  /** What this host has seen of each run. Its own attempt counts as lost until it has a result. */
  results: z.record(z.string(), z.union([z.literal('succeeded'), unsuccessful])),
});
type Result = z.output<typeof stored>['results'][string];

const WAITING: Hold = { code: 'pending', reason: 'waiting for the run on another host' };
/** An older leader expires the records. */
const VOTER_VERSION_MIN = '0.5.0';
/** The holder of an attempt that has ended, which any host can write. */
const ENDED = 'ended';
const RENEW_MS = 5_000;
const PUBLISH_RETRY_MS = 5_000;

/** Runs commands at most once per zone, rule and value, unless an operator asks again. */
export class ZoneRuns {
  readonly #deps: ZoneRunsDeps;
  readonly #stored: StoredState<z.output<typeof stored>>;
  readonly #results: Map<string, Result>;
  readonly #zones: Set<string>;
  readonly #peerResults: PeerResults | undefined;
  /** The runs of each step's items. */
  readonly #inspected = new WeakMap<Step, Map<string, RunIdentity>>();
  /** A later process cannot know whether a recorded attempt was started, so it has another ID. */
  readonly #id = randomBytes(8).toString('hex');
  /** The last attempt that this process started, by run. */
  readonly #started = new Map<string, number>();
  /** The step whose command is running. */
  #performing: Step | undefined;
  /** The runs that a step has reserved, each with the timer of its renewal. */
  readonly #reserved = new Map<Step, Map<string, Cancel>>();
  /** By step: an operator's request, and the unsuccessful attempts that it refers to. */
  readonly #retries = new Map<string, { isNew: boolean; attempts: Map<string, number> }>();
  /** When Raft last had each result, or the timer of the next try. */
  readonly #published = new Map<string, number | Cancel>();
  #isStopped = false;

  constructor(deps: ZoneRunsDeps) {
    this.#deps = deps;
    const path = join(deps.directory, 'zone-runs.json');
    this.#stored = new StoredState({ log: deps.log, path, form: stored });
    const { results = {}, zones = [] } = this.#stored.read() ?? {};
    this.#results = new Map(Object.entries(results));
    this.#zones = new Set(zones);
    const resultOf = (key: string): Result | undefined => this.#results.get(key);
    this.#peerResults =
      deps.zone && new PeerResults({ clock: deps.clock, peers: deps.zone.peers, resultOf });
  }

  /** @returns `undefined` for the step that is performing a run */
  async inspect(identity: RunIdentity, step: Step): Promise<ZoneRun | undefined> {
    if (this.#performing === step) return undefined;
    const key = runKey(this.#deps.zone?.name() ?? '', ...identity);
    this.#inspected.set(step, (this.#inspected.get(step) ?? new Map()).set(key, identity));
    const state = await this.#stateOf(key, step);
    const retry = this.#retries.get(step.key);
    // A request covers one attempt: the one that has ended when its pass first looks.
    if (retry?.isNew && step.isManual && !retry.attempts.has(key))
      retry.attempts.set(key, hasEnded(state) ? state.attempt : 0);
    return { key, ...state, isRetried: this.#isRetried(key, state, step) };
  }

  /** Lets the step's next manual pass repeat the attempts that it finds failed or lost. */
  requestRetry(stepKey: string): void {
    // The operator cannot know the result of a run that has not ended.
    if (this.#performing?.key !== stepKey)
      this.#retries.set(stepKey, { isNew: true, attempts: new Map() });
  }

  /** Makes the other hosts wait, so that only this one is drained and changed for the step. */
  async reserve(step: Step): Promise<Hold | undefined> {
    for (const change of step.planned) {
      const hold =
        change.is === 'command' && change.zoneRun && (await this.#reserve(change.zoneRun, step));
      if (hold) return hold;
    }
    return undefined;
  }

  /**
   * Call for each step at the end of its pass.
   * @param isContinued its next pass follows shortly, so it keeps its reservations and its retry
   */
  async endPass(step: Step, isContinued: boolean): Promise<void> {
    const retry = this.#retries.get(step.key);
    if (retry !== undefined && step.isManual) retry.isNew = false;
    if (retry?.isNew === false && !isContinued) this.#retries.delete(step.key);
    const reserved = this.#reserved.get(step) ?? [];
    this.#reserved.delete(step);
    for (const [key, cancel] of reserved) {
      cancel();
      // A run whose result has not reached Raft yet must not appear lost earlier than necessary.
      if (!isContinued && typeof this.#published.get(key) !== 'function')
        await this.#send(releaseOf(reservation(key, this.#runner))).catch(() => undefined);
    }
  }

  /**
   * Records an attempt, does the work and records its result.
   * @param work runs the command and verifies it, or returns why it did not run
   * @param failureText the text of an error, without secrets
   */
  async perform(
    key: string,
    step: Step,
    work: () => Promise<Hold | undefined>,
    failureText: (error: unknown) => string,
  ): Promise<Hold | undefined> {
    const attempt = (await this.#reserve(key, step)) ?? (await this.#claim(key, step));
    if (typeof attempt !== 'number') return attempt;
    const { length } = step.applied;
    const before = this.#results.get(key);
    const own = { attempt, host: this.#runner.host };
    this.#started.set(key, attempt);
    this.#remember(key, { is: 'lost', ...own, reason: '' });
    this.#performing = step;
    try {
      const hold = await work();
      if (hold === undefined) await this.#finish(key, 'succeeded');
      else if (step.applied.length > length)
        await this.#finish(key, { is: 'failed', ...own, reason: hold.reason });
      else {
        this.#remember(key, before);
        await this.#withdraw(key, attempt);
      }
      return hold;
    } catch (error) {
      await this.#finish(key, { is: 'failed', ...own, reason: failureText(error) });
      throw error;
    } finally {
      this.#performing = undefined;
    }
  }

  stop(): void {
    this.#isStopped = true;
    for (const timer of this.#published.values()) if (typeof timer === 'function') timer();
    for (const timers of this.#reserved.values()) for (const cancel of timers.values()) cancel();
  }

  get #runner(): Runner {
    return { host: this.#deps.zone?.hostName() ?? '', id: this.#id };
  }

  /** A known success needs no Raft, so that an outage does not hold the later rules. */
  async #stateOf(key: string, step: Step): Promise<RunState> {
    this.#republish(key);
    if (this.#results.get(key) === 'succeeded') return { is: 'succeeded' };
    try {
      const { locks, voters } = await this.#status();
      const state = this.#stateFrom(key, readRunRecord(key, locks), step);
      const hold = state.is === 'open' ? this.#voterHold(voters) : undefined;
      return hold === undefined ? state : { is: 'unavailable', ...hold };
    } catch (error) {
      return { is: 'unavailable', ...outageHold(error) };
    }
  }

  #stateFrom(key: string, { hasSucceeded, reservedBy, latest }: RunRecord, step: Step): RunState {
    if (hasSucceeded) this.#remember(key, 'succeeded');
    const own = this.#results.get(key);
    if (own === 'succeeded') return { is: own };
    const isOwnRun = this.#performing && this.#reserved.get(this.#performing)?.has(key);
    if (reservedBy !== undefined && (reservedBy.id !== this.#id || isOwnRun))
      return { is: 'running', host: reservedBy.host };
    const recorded = latest && this.#attemptState(key, latest);
    if (own !== undefined && !isNewer(latest, own)) return own;
    if (recorded?.is === 'failed' || recorded?.is === 'lost') this.#remember(key, recorded);
    return recorded ?? this.#formerRun(key, step) ?? { is: 'open', attempt: 1 };
  }

  /** It must not be repeated unasked, but says nothing about this zone, which may have other data. */
  #formerRun(key: string, step: Step): RunState | undefined {
    const identity = this.#inspected.get(step)?.get(key);
    const zone =
      identity && [...this.#zones].find((each) => this.#results.has(runKey(each, ...identity)));
    return zone === undefined ? undefined : { is: 'moved', attempt: 0, zone };
  }

  /** Any voter can become the leader. */
  #voterHold(voters: RaftStatus['voters']): Hold | undefined {
    const unfit = voters
      .map(({ id, name }) => {
        return { name, version: buildVersion.safeParse(this.#deps.zone?.versionOf(id)).data };
      })
      .filter(({ version }) => !version || compareBuildVersions(version, VOTER_VERSION_MIN) < 0);
    if (unfit.length === 0) return undefined;
    const names = unfit.map(({ name, version }) => `${name} (${version ?? 'unknown version'})`);
    return {
      // Gossip may still supply a missing version.
      code: unfit.some(({ version }) => version) ? 'dependency' : 'pending',
      state: 'unknown',
      reason: `once_per_zone needs agent ${VOTER_VERSION_MIN} or later on every Raft voter; upgrade or replace ${names.join(', ')}`,
    };
  }

  #attemptState(key: string, { attempt, runner, hasFailed }: Attempt): RunState {
    // The response to this process's claim was lost, or the command was refused after it.
    if (!hasFailed && runner.id === this.#id && this.#started.get(key) !== attempt)
      return { is: 'open', attempt };
    return { is: hasFailed ? 'failed' : 'lost', attempt, host: runner.host, reason: '' };
  }

  #isRetried(key: string, state: RunState, step: Step): boolean {
    return hasEnded(state) && this.#retries.get(step.key)?.attempts.get(key) === state.attempt;
  }

  async #reserve(key: string, step: Step): Promise<Hold | undefined> {
    const timers = this.#reserved.get(step) ?? new Map<string, Cancel>();
    if (timers.has(key)) return undefined;
    const request = reservation(key, this.#runner);
    const hold = await this.#acquire(request).catch(outageHold);
    if (hold !== undefined) return hold;
    const renewLater = (): void => {
      if (this.#isStopped) return;
      const renew = (): void => {
        // Unlike a renewal, an acquisition also restores a lease that expired during an outage.
        this.#send(request).catch(() => undefined);
        renewLater();
      };
      timers.set(key, this.#deps.clock.after(RENEW_MS, renew));
    };
    this.#reserved.set(step, timers);
    renewLater();
    return undefined;
  }

  /** @returns the attempt that this process alone may start */
  async #claim(key: string, step: Step): Promise<number | Hold> {
    try {
      const { locks, voters } = await this.#status();
      const record = readRunRecord(key, locks);
      const state = this.#stateFrom(key, record, step);
      const isRetry = hasEnded(state) && this.#isRetried(key, state, step);
      if (state.is !== 'open' && !isRetry) return WAITING;
      const known = Math.max(record.latest?.attempt ?? 0, isRetry ? state.attempt : 0);
      const hold = this.#voterHold(voters) ?? (await this.#askPeers(key, known));
      if (hold !== undefined) return hold;
      const evicted = eviction(key, new Set(this.#inspected.get(step)?.keys()), locks);
      for (const request of evicted) await this.#require(request);
      if (locks.filter(isRunRecord).length - evicted.length >= RUN_RECORDS_MAX) {
        const reason = `the zone's Raft cluster has reached its limit of ${RUN_RECORDS_MAX} records for once_per_zone`;
        return { code: 'failed', reason };
      }
      return await this.#claimAttempt(key, state.attempt + Number(isRetry));
    } catch (error) {
      // The claim may have taken effect. Until the next pass, its reservation shows it as running.
      this.#reserved.get(step)?.get(key)?.();
      this.#reserved.get(step)?.delete(key);
      return outageHold(error);
    }
  }

  /**
   * Restores a record that Raft has lost from the hosts that have seen the run.
   * @param knownAttempt the latest attempt that this host knows of
   */
  async #askPeers(key: string, knownAttempt: number): Promise<Hold | undefined> {
    const { result, awaited = [] } = (await this.#peerResults?.ask(key)) ?? {};
    if (result === 'succeeded' || (result !== undefined && result.attempt > knownAttempt)) {
      await this.#finish(key, result === 'succeeded' ? result : { ...result, reason: '' });
      return WAITING;
    }
    const [name] = awaited;
    if (name === undefined) return undefined;
    return {
      code: 'pending',
      reason: `waiting for ${name} to report whether it has seen this run`,
    };
  }

  async #claimAttempt(key: string, attempt: number): Promise<number | Hold> {
    const hold = await this.#acquire(attemptRecord(key, attempt, 'started', this.#runner));
    if (hold !== undefined) return hold;
    // A result replaces the record of its start, so a claim can succeed although the command has run.
    const { hasSucceeded, latest } = readRunRecord(key, await this.#locks());
    if (!hasSucceeded && latest?.attempt === attempt && !latest.hasFailed) return attempt;
    await this.#withdraw(key, attempt);
    return WAITING;
  }

  /** Removes an attempt that was not started. If that fails, this process can still start it. */
  async #withdraw(key: string, attempt: number): Promise<void> {
    this.#started.delete(key);
    const record = attemptRecord(key, attempt, 'started', this.#runner);
    await this.#send(releaseOf(record)).catch(() => undefined);
  }

  async #finish(key: string, result: Result): Promise<void> {
    this.#remember(key, result);
    await this.#publish(key);
  }

  #remember(key: string, result: Result | undefined): void {
    if (result === undefined) this.#results.delete(key);
    else this.#results.set(key, result);
    this.#zones.add(this.#deps.zone?.name() ?? '');
    const results = Object.fromEntries(this.#results);
    this.#stored.write({ version: 1, zones: [...this.#zones], results });
  }

  /** Protects a deployed result from eviction, and restores it if Raft does not have it. */
  #republish(key: string): void {
    const atMs = this.#published.get(key) ?? Number.NEGATIVE_INFINITY;
    if (!this.#results.has(key) || typeof atMs !== 'number') return;
    if (this.#deps.clock.nowMs() - atMs >= HOUR_MS) void this.#publish(key);
  }

  /** Never rejects. It tries again until it succeeds. */
  async #publish(key: string): Promise<void> {
    const { clock, log } = this.#deps;
    const timer = this.#published.get(key);
    if (typeof timer === 'function') timer();
    this.#published.set(key, clock.nowMs());
    try {
      await this.#write(key);
      const locks = await this.#locks();
      for (const request of [...refresh(key, locks), ...compaction(key, locks)])
        await this.#require(request);
    } catch (error) {
      if (typeof timer !== 'function')
        log.info('the result of a command has not reached Raft', { reason: messageOf(error) });
      const again = (): void => void this.#publish(key);
      if (!this.#isStopped) this.#published.set(key, clock.after(PUBLISH_RETRY_MS, again));
    }
  }

  async #write(key: string): Promise<void> {
    const result = this.#results.get(key);
    const { hasSucceeded, latest } = readRunRecord(key, await this.#locks());
    if (result === undefined || hasSucceeded) return;
    if (result === 'succeeded') return this.#require(successRecord([key]));
    const { is, attempt, host } = result;
    const { attempt: recorded = 0, hasFailed = false } = latest ?? {};
    if (recorded > attempt || (recorded === attempt && (hasFailed || is === 'lost'))) return;
    const state = is === 'failed' ? 'failed' : 'started';
    await this.#require(attemptRecord(key, attempt, state, { host, id: ENDED }));
  }

  /** @throws {AppError} if the outcome is unknown */
  async #acquire(request: LockRequest): Promise<Hold | undefined> {
    const result = await this.#send(request);
    if (result.is === 'held') return undefined;
    const reason = 'reason' in result ? result.reason : result.is;
    return { code: 'pending', reason: `waiting for the zone's lock: ${reason}` };
  }

  async #require(request: LockRequest): Promise<void> {
    const result = await this.#send(request);
    if ('reason' in result) throw new AppError('CONFLICT', result.reason);
  }

  async #send(request: LockRequest): Promise<LockResult> {
    return this.#raft().lock(request);
  }

  async #locks(): Promise<RaftStatus['locks']> {
    return (await this.#status()).locks;
  }

  /** @throws {AppError} unless a leader with a quorum responds */
  async #status(): Promise<RaftStatus> {
    const status = await this.#raft().state();
    if (status.leader !== null) return status;
    if (status.cluster !== '')
      throw new AppError('UNREACHABLE', 'it has no quorum; see "opsbro raft state"');
    const message = 'no cluster was found; start the voters, or run "opsbro raft bootstrap"';
    throw new AppError('CONFLICT', message);
  }

  #raft(): NonNullable<ReturnType<RunZone['raft']>> {
    const { zone } = this.#deps;
    if (zone === undefined) throw new AppError('CONFLICT', 'only a running agent can ask it');
    const raft = zone.raft();
    if (raft !== undefined) return raft;
    const message = 'it is not running on this host; enable it for the zone, or set raft.enabled';
    throw new AppError('CONFLICT', message);
  }
}

function hasEnded(
  state: RunState,
): state is Extract<RunState, { is: 'failed' | 'lost' | 'moved' }> {
  return state.is === 'failed' || state.is === 'lost' || state.is === 'moved';
}

/** Whether Raft knows more than this host has stored. */
function isNewer(latest: Attempt | undefined, own: Exclude<Result, 'succeeded'>): boolean {
  if (latest?.attempt !== own.attempt) return (latest?.attempt ?? 0) > own.attempt;
  return latest.hasFailed && own.is === 'lost';
}

/** An election ends by itself, but a zone without Raft needs an operator. Other errors are thrown again. */
function outageHold(error: unknown): Hold {
  if (!AppError.is(error)) throw error;
  const code = error.code === 'UNREACHABLE' ? 'pending' : 'dependency';
  return { code, state: 'unknown', reason: `once_per_zone is waiting for Raft: ${error.message}` };
}
