import type { Cancel } from '@/common/base/clock';
import { MINUTE_MS } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import { type ClusterEvent, clusterEvent } from '@/common/fleet/member';
import { broadcastKey, type EventBroadcast } from './broadcast';
import type { GossipDeps } from './gossip-deps';

const OWN_A_MINUTE_MAX = 30;
/** The limit for other senders, with a margin for clock and network differences. */
const OTHER_A_MINUTE_MAX = 60;
const EVENTS_MAX = 512;
const BYTES_MAX = 262_144;
/** Expired events are remembered to prevent replays. */
const SEEN_MAX = 8_192;
/** Applies however old an event looks, because the sender's clock may be behind. */
const RETENTION_MS_MIN = 120_000;

interface StoredEvent {
  readonly broadcast: EventBroadcast;
  /** Monotonic. */
  readonly untilMs: number;
  readonly sizeBytes: number;
}

/** Recent events and the IDs already seen, bounded by count, size, age and rate. */
export class EventLog {
  readonly #deps: GossipDeps;
  readonly #retained = new Map<string, StoredEvent>();
  readonly #seen = new Map<string, number>();
  readonly #rates = new Map<string, { startMs: number; count: number }>();
  readonly #listeners = new Set<(event: ClusterEvent) => void>();
  #bytes = 0;

  constructor(deps: GossipDeps) {
    this.#deps = deps;
  }

  /** Oldest first. */
  get broadcast(): EventBroadcast[] {
    this.prune();
    return [...this.#retained.values()].map(({ broadcast }) => broadcast);
  }

  /** @returns whether it is a duplicate, which also extends its retention */
  recognise(broadcast: EventBroadcast): boolean {
    const key = broadcastKey(broadcast);
    const isSeen = this.#seen.delete(key);
    if (isSeen) this.#seen.set(key, this.#deps.clock.nowMs());
    return isSeen;
  }

  /** @throws {AppError} INVALID for an invalid event, BUSY if rate-limited */
  create(type: string, payload: string): EventBroadcast {
    const { clock, keys } = this.#deps;
    const draft = { id: this.#newId(), type, payload, from: keys.id, atMs: clock.wallMs() };
    const parsed = clusterEvent.safeParse(draft);
    if (!parsed.success) {
      const [issue] = parsed.error.issues;
      const isLong = issue?.code === 'too_big';
      const what = isLong ? `expected ${issue.maximum} characters at most` : issue?.message;
      throw new AppError('INVALID', `Invalid event: ${issue?.path.join('.')}: ${what}.`);
    }
    if (!this.isWithinQuota(keys.id)) {
      const hint = 'Wait a minute: each event is broadcast to every agent in the zone.';
      throw new AppError(
        'BUSY',
        `This agent sent ${OWN_A_MINUTE_MAX} events within a minute. ${hint}`,
      );
    }
    const unsigned = { kind: 'event', event: parsed.data, lineage: keys.lineage } as const;
    return { ...unsigned, signature: keys.sign(unsigned) };
  }

  /** Whether the sender is within its quota. */
  isWithinQuota(from: string): boolean {
    const nowMs = this.#deps.clock.nowMs();
    const rate = this.#rates.get(from);
    if (rate === undefined || nowMs - rate.startMs > MINUTE_MS) return true;
    return rate.count < (from === this.#deps.keys.id ? OWN_A_MINUTE_MAX : OTHER_A_MINUTE_MAX);
  }

  /** Adds an event and charges it to a sender's quota. */
  add(broadcast: EventBroadcast, sender = broadcast.event.from): void {
    const { clock, transport } = this.#deps;
    const key = broadcastKey(broadcast);
    const nowMs = clock.nowMs();
    this.#count(sender, nowMs);
    this.#seen.set(key, nowMs);
    const sizeBytes = transport.sizeOf(broadcast);
    this.#retained.set(key, {
      broadcast,
      untilMs: nowMs + this.#retentionMs(broadcast.event),
      sizeBytes,
    });
    this.#bytes += sizeBytes;
    this.prune();
    for (const listener of this.#listeners) listener(broadcast.event);
  }

  onEvent(listener: (event: ClusterEvent) => void): Cancel {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Removes expired events. */
  prune(): void {
    const { clock, config } = this.#deps;
    const nowMs = clock.nowMs();
    for (const [key, { untilMs, sizeBytes }] of this.#retained) {
      if (nowMs <= untilMs && this.#retained.size <= EVENTS_MAX && this.#bytes <= BYTES_MAX)
        continue;
      this.#retained.delete(key);
      this.#bytes -= sizeBytes;
    }
    for (const [key, seenMs] of this.#seen) {
      if (nowMs - seenMs <= 2 * config.eventKeptMs && this.#seen.size <= SEEN_MAX) break;
      this.#seen.delete(key);
    }
    for (const [from, { startMs }] of this.#rates) {
      if (nowMs - startMs > MINUTE_MS) this.#rates.delete(from);
    }
  }

  /** Uses the remaining lifetime; restarting it on each join would keep an event forever. */
  #retentionMs({ atMs }: ClusterEvent): number {
    const { clock, config } = this.#deps;
    return Math.max(RETENTION_MS_MIN, config.eventKeptMs - Math.max(0, clock.wallMs() - atMs));
  }

  #count(from: string, nowMs: number): void {
    const rate = this.#rates.get(from);
    if (rate === undefined || nowMs - rate.startMs > MINUTE_MS) {
      this.#rates.set(from, { startMs: nowMs, count: 1 });
    } else rate.count += 1;
  }

  #newId(): string {
    const word = () =>
      Math.floor(this.#deps.random.next() * 2 ** 32)
        .toString(16)
        .padStart(8, '0');
    return [word(), word(), word(), word()].join('');
  }
}
