import type { AlertMessage } from '@/common/alerting/alert-message';
import { deliveryTerms } from '@/common/alerting/channels/delivery-terms';
import { PART_MAX } from '@/common/alerting/engine/notifier';
import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import type { ChannelSender } from '@/common/node/delivery/channel-sender';
import type { DeliveryOutcome } from '@/common/node/delivery/delivery-outcome';
import { cappedPauseMs, earlyRetryMs, newProblemsOf } from '@/common/node/delivery/early-retry';
import type { SecretCipher } from '@/server/access/secrets/secret-cipher';
import type { Database, Sql } from '@/server/db/database';
import type { Claim } from '@/server/platform/jobs/claims';
import type { Bus } from '@/server/platform/live/bus';
import { findEnded } from '../incidents/incident-store';
import {
  findChannel,
  recordDelivery,
  recordDeliveryFailure,
  type StoredChannel,
} from './channel-store';
import { decryptChannel } from './channel-values';
import {
  beginAttempt,
  countQueued,
  dropQueued,
  endAttempt,
  findQueued,
  mergeQueued,
  type QueuedDelivery,
} from './delivery-store';
import { findHeld, partOf, separateHeld } from './held-recoveries';
import {
  isLate,
  isRecoveryOutdated,
  markLate,
  mergeMessages,
  withResolutions,
} from './late-message';
import { findThreads, saveThreads } from './thread-store';

export interface DeliveryWorkerDeps {
  readonly database: Database;
  readonly seal: SecretCipher;
  readonly courier: ChannelSender;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly log: Log;
  /** Only the claim holder sends. */
  readonly claim: Claim;
  /** Whether alerts have been evaluated with the node's current status. Default: always. */
  readonly isCurrent?: (nodeId: string) => boolean;
}

/**
 * The retry period for messages about resolved problems. Those about open problems are never
 * dropped, because the engine considers them sent.
 */
const RETRY_PERIOD_MS = 7 * 24 * 3_600_000;
const PAUSES_MS = [5, 15, 30, 60, 120, 300, 600, 900].map((seconds) => seconds * 1_000);
/** Polls for messages left behind by a failed server. */
const POLL_INTERVAL_MS = 10_000;

/**
 * Delivers queued messages in order per channel, with channels independent. After a crash,
 * in-flight messages are resent with the same ID.
 */
export class DeliveryWorker {
  readonly #deps: DeliveryWorkerDeps;
  readonly #lanes = new Map<string, Promise<void>>();
  /** Channels that may have received messages while their worker was finishing. */
  readonly #again = new Set<string>();
  readonly #job: Job;

  constructor(deps: DeliveryWorkerDeps) {
    const { clock, claim, database, log } = deps;
    this.#deps = deps;
    this.#job = new Job({
      clock,
      claim,
      pauseMs: POLL_INTERVAL_MS,
      run: async () => {
        for (const channelId of (await countQueued(database)).keys()) this.#open(channelId);
      },
      onError: (reason) => log.warn('failed to load deliveries', { reason }),
    });
  }

  start(): void {
    this.#job.wakeWithin(0);
  }

  /** Call after queueing a message or fixing a channel. */
  wake(): void {
    this.#job.wakeWithin(0);
  }

  /** Waits for in-flight deliveries. */
  async stop(): Promise<void> {
    await this.#job.stop();
    await Promise.all(this.#lanes.values());
  }

  /** Resolves when nothing is being sent. */
  async idle(): Promise<void> {
    await this.#job.idle();
    while (this.#lanes.size > 0) await Promise.all(this.#lanes.values());
  }

  #open(channelId: string): void {
    if (this.#job.signal.aborted) return;
    if (this.#lanes.has(channelId)) {
      this.#again.add(channelId);
      return;
    }
    const lane = this.#empty(channelId)
      .catch((error: unknown) => {
        this.#deps.log.warn('delivery failed', { channel: channelId, reason: messageOf(error) });
      })
      .then(() => {
        this.#lanes.delete(channelId);
        if (this.#again.delete(channelId)) this.#open(channelId);
      });
    this.#lanes.set(channelId, lane);
  }

  /** Sends all due messages, stopping at the first that needs a retry. */
  async #empty(channelId: string): Promise<void> {
    const { database, clock } = this.#deps;
    while (!this.#job.signal.aborted) {
      const waiting = await this.#sendable(channelId);
      const [first] = waiting;
      if (first === undefined) return;
      const restMs = nextAttemptMs(first, waiting) - clock.wallMs();
      if (restMs > 0) {
        this.#job.wakeWithin(Math.min(restMs, POLL_INTERVAL_MS));
        return;
      }
      const channel = await findChannel(database, channelId);
      const nowMs = clock.wallMs();
      if (channel === undefined) {
        return dropQueued(database, channelId, { reason: 'the channel was removed', nowMs });
      }
      if (channel.isOn) await this.#deliver(channel, await this.#gathered(channel, waiting, first));
      else if (onlyStopsRinging(first.message)) await this.#deliver(channel, first);
      else {
        // It may be fixed in the meantime.
        const beforeMs = nowMs - RETRY_PERIOD_MS;
        return dropQueued(database, channelId, {
          reason: 'the channel is disabled',
          nowMs,
          beforeMs,
        });
      }
    }
  }

  /** The queued messages, without the recoveries that must wait. */
  async #sendable(channelId: string): Promise<readonly QueuedDelivery[]> {
    const { database, clock, isCurrent = () => true } = this.#deps;
    const waiting = await findQueued(database, channelId);
    const held = await findHeld(database, waiting, { nowMs: clock.wallMs(), isCurrent });
    if (held.size === 0) return waiting;
    const sendable = waiting.filter(({ message }) => partOf(message, held, 'sendable').length > 0);
    const mixed = sendable.find(({ message }) => partOf(message, held, 'held').length > 0);
    const channel = mixed && (await findChannel(database, channelId));
    if (mixed === undefined || channel === undefined) return sendable;
    const affected = waiting
      .slice(waiting.indexOf(mixed))
      .filter(({ message }) => partOf(message, held, 'held').length > 0);
    await this.#written((sql) => separateHeld(sql, channel, affected, held));
    return this.#sendable(channelId);
  }

  /** Merges late or outdated messages into as few as the channel allows. */
  async #gathered(
    { kind, terms }: StoredChannel,
    waiting: readonly QueuedDelivery[],
    first: QueuedDelivery,
  ): Promise<QueuedDelivery> {
    const nowMs = this.#deps.clock.wallMs();
    const last = waiting.at(-1);
    if (last === undefined || last === first) return first;
    const messages = waiting.map((one) => one.message);
    if (!isLate(first.message, nowMs) && !isRecoveryOutdated(first.message, messages.slice(1)))
      return first;
    const { receivesAllIncidents } = deliveryTerms(kind, terms);
    const parts = mergeMessages(messages, receivesAllIncidents ? PART_MAX : undefined);
    // Keep the last rows, one per part, and send the first of them now.
    const next = waiting.at(-parts.length);
    const [message] = parts;
    if (next === undefined || message === undefined) return first;
    await this.#written(async (sql) => {
      for (const [at, part] of parts.entries()) {
        const place = waiting.length - parts.length + at;
        const ids = waiting.slice(at === 0 ? 0 : place, place + 1).map(({ id }) => id);
        await mergeQueued(sql, { ids, into: ids.at(-1) ?? next.id, nowMs }, part);
      }
    });
    return { ...next, message, attempts: first.attempts };
  }

  async #deliver(channel: StoredChannel, { id, attempts, createdMs, ...waiting }: QueuedDelivery) {
    const { clock } = this.#deps;
    const startedMs = clock.wallMs();
    const isWaiting = await this.#written((sql) => beginAttempt(sql, id));
    if (!isWaiting) return;
    const message = await this.#current(channel, waiting.message);
    const outcome = await this.#send(channel, markLate(message, clock.wallMs()));
    const nowMs = clock.wallMs();
    const isOver = message.incidents.every(({ closedMs }) => closedMs !== null);
    const failingMs = nowMs - message.createdMs;
    const end = endOf(outcome, { attempts, startedMs, nowMs, createdMs, failingMs, isOver });
    const { response, threads = {} } = outcome;
    await this.#deps.database.transaction(async (sql) => {
      await endAttempt(sql, id, { ...end, response });
      await saveThreads(sql, channel.id, { threads, nowMs });
      if (outcome.is === 'delivered') await recordDelivery(sql, channel.id, nowMs);
      else await recordDeliveryFailure(sql, channel.id, { reason: response, nowMs });
    });
    this.#recordOutcome(channel, outcome, end.state);
  }

  /** Avoids reporting a resolved problem as open to a channel that got no recovery. */
  async #current({ kind, terms }: StoredChannel, message: AlertMessage): Promise<AlertMessage> {
    const { database, clock } = this.#deps;
    if (!isLate(message, clock.wallMs())) return message;
    const ids = message.incidents.flatMap(({ id, closedMs }) => (closedMs === null ? [id] : []));
    const { tellsRecovery } = deliveryTerms(kind, terms);
    return withResolutions(message, await findEnded(database, ids, tellsRecovery));
  }

  async #send(channel: StoredChannel, message: AlertMessage): Promise<DeliveryOutcome> {
    const { database, seal, courier } = this.#deps;
    const { id } = channel;
    try {
      const settings = decryptChannel(seal, channel);
      const incidentIds = message.incidents.map((incident) => incident.id);
      const threads = await findThreads(database, id, incidentIds);
      const { mutesRecovery } = deliveryTerms(channel.kind, channel.terms);
      return await courier({ id, settings, threads, mutesRecovery }, message);
    } catch (error) {
      // Retry: the key may be restored, and an internal error must not lose a message.
      return { is: 'failed', response: AppError.is(error) ? error.message : 'Internal error' };
    }
  }

  #recordOutcome(channel: StoredChannel, { is, response }: DeliveryOutcome, state: string): void {
    const { bus, log } = this.#deps;
    const wasFailing = channel.trouble !== null;
    if (is !== 'delivered') log.warn('delivery failed', { channel: channel.name, response, state });
    const what = wasFailing === (is === 'delivered') ? 'settings' : 'delivery';
    bus.publish({ kind: 'alerts', what, id: channel.id });
  }

  /** Writes unless another server has taken over. */
  #written<Result>(work: (sql: Sql) => Promise<Result>): Promise<Result> {
    const { database, claim } = this.#deps;
    return database.transaction(async (sql) => {
      await claim.assertHeld(sql);
      return work(sql);
    });
  }
}

/** Even a disabled channel receives this. */
function onlyStopsRinging({ incidents }: AlertMessage): boolean {
  return incidents.length > 0 && incidents.every(({ isRinging }) => isRinging === false);
}

/** A problem that was queued after the last attempt cuts the backoff short. */
function nextAttemptMs(
  { dueMs, lastFailure }: QueuedDelivery,
  waiting: readonly QueuedDelivery[],
): number {
  if (lastFailure === null) return dueMs;
  const hasNewProblem = waiting.some(
    ({ createdMs, message }) =>
      createdMs > lastFailure.startedMs && newProblemsOf(message).length > 0,
  );
  return hasNewProblem ? Math.min(dueMs, lastFailure.earliestMs) : dueMs;
}

interface Attempt {
  readonly attempts: number;
  readonly startedMs: number;
  readonly nowMs: number;
  readonly createdMs: number;
  /** The age of the oldest message merged into this one. */
  readonly failingMs: number;
  /** All of its problems are resolved. */
  readonly isOver: boolean;
}

function endOf(
  outcome: DeliveryOutcome,
  { attempts, startedMs, nowMs, createdMs, failingMs, isOver }: Attempt,
) {
  if (outcome.is !== 'failed') return { state: outcome.is, atMs: nowMs };
  const pauseMs = PAUSES_MS[Math.min(attempts, PAUSES_MS.length - 1)] ?? 0;
  const atMs = nowMs + Math.max(cappedPauseMs(pauseMs, failingMs), outcome.retryAfterMs ?? 0);
  const lastFailure = { startedMs, earliestMs: nowMs + earlyRetryMs(outcome) };
  return isOver && atMs - createdMs > RETRY_PERIOD_MS
    ? ({ state: 'expired', atMs: nowMs } as const)
    : ({ state: 'waiting', atMs, lastFailure } as const);
}
