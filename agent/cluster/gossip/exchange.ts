import { isPresent } from './broadcast';
import type { BroadcastMerger } from './broadcast-merger';
import type { EventLog } from './event-log';
import type { GossipDeps } from './gossip-deps';
import type { LocalMember } from './local-member';
import type { Member } from './member';
import type { Broadcast, MemberStatus, StreamRequest, StreamResponse } from './message';
import type { PacketSender } from './packet-sender';
import type { Roster } from './roster';
import { stateDiffTo, statusesIn, withEvidence } from './state-diff';
import { BUCKET_COUNT, bucketOf } from './status-hash';
import { STREAM_FAILURES, type StreamFailure } from './stream-failure';
import type { Transport } from './transport';

/** Broadcast bytes per request or response. The rest waits for the next exchange. */
const BROADCAST_BYTES_MAX = 1_048_576;
/** A joining member repeats the exchange until it has the full list. */
const ROUNDS_MAX = 64;
/** Corrections sent immediately for stale metadata. The rest waits for the next exchange. */
const CORRECTIONS_MAX = 4;
/** Maximum members probed or pinged because two lists disagree about them. */
const SETTLED_MAX = 8;

const ALL_BUCKETS = Array.from({ length: BUCKET_COUNT }, (_, index) => index);

export type ExchangeOutcome =
  { readonly is: 'done' } | { readonly is: 'failed'; readonly reason: string };

type Compared = StreamResponse & { readonly kind: 'compared' };

interface ExchangeParts {
  readonly roster: Roster;
  readonly mail: PacketSender;
  readonly own: LocalMember;
  readonly learner: BroadcastMerger;
  readonly events: EventLog;
  /** The peer considers it dead. */
  readonly onDoubted: (member: Member) => void;
  /** The peer considers it alive. */
  readonly onRevived: (member: Member) => void;
}

/**
 * Push-pull: two members compare list hashes, then the differing parts, and exchange what each
 * lacks. Verdicts are not copied: a member that only one side considers dead is probed.
 */
export class Exchange {
  readonly #deps: GossipDeps;
  readonly #parts: ExchangeParts;

  constructor(deps: GossipDeps, parts: ExchangeParts) {
    this.#deps = deps;
    this.#parts = parts;
  }

  /** @param isJoining this member knows no peers yet, so what it learns needs no rebroadcast */
  begin(address: string, isJoining: boolean, done: (outcome: ExchangeOutcome) => void): void {
    if (!isJoining) {
      this.#compare(address, false, 1, done);
      return;
    }
    // Exchanges its own metadata for the full list, and receives normal gossip from then on.
    this.#give(address, { buckets: ALL_BUCKETS, statuses: [] }, true, (outcome) => {
      if (outcome.is === 'failed') done(outcome);
      else this.#compare(address, true, ROUNDS_MAX, done);
    });
  }

  /** Responds to a peer's request. */
  answer(request: StreamRequest & { readonly kind: 'compare' | 'exchange' }): StreamResponse {
    return request.kind === 'compare' ? this.#compared(request) : this.#exchanged(request);
  }

  #compare(
    address: string,
    isJoining: boolean,
    roundsLeft: number,
    done: (outcome: ExchangeOutcome) => void,
  ): void {
    const { events, mail, own, roster } = this.#parts;
    const request = {
      kind: 'compare',
      zone: own.metadata.zone,
      isJoining,
      buckets: roster.buckets(),
      events: events.broadcast.map(({ event }) => event.id),
    } as const;
    mail.ask(address, request, this.#deps.config.exchangeTimeoutMs, (answer) => {
      const compared = responseOfKind(answer, 'compared');
      if (typeof compared === 'string') return done({ is: 'failed', reason: compared });
      this.#learnAll(compared.broadcasts, !isJoining, address);
      mail.wake();
      if (compared.buckets.length === 0) return done({ is: 'done' });
      this.#give(address, compared, isJoining, (outcome) => {
        const isMore = isJoining && roundsLeft > 1 && this.#lacksAny(compared.statuses);
        if (outcome.is === 'done' && isMore && outcome.learnedCount > 0) {
          return this.#compare(address, isJoining, roundsLeft - 1, done);
        }
        done(outcome);
      });
    });
  }

  #give(
    address: string,
    { buckets, statuses }: Pick<Compared, 'buckets' | 'statuses'>,
    isJoining: boolean,
    done: (
      outcome: (ExchangeOutcome & { is: 'failed' }) | { is: 'done'; learnedCount: number },
    ) => void,
  ): void {
    const { mail, own } = this.#parts;
    const request = {
      kind: 'exchange',
      zone: own.metadata.zone,
      buckets,
      statuses: this.#statuses(buckets),
      broadcasts: this.#lackedBy(statuses, buckets),
    } as const;
    mail.ask(address, request, this.#deps.config.exchangeTimeoutMs, (answer) => {
      const exchanged = responseOfKind(answer, 'exchanged');
      if (typeof exchanged === 'string') return done({ is: 'failed', reason: exchanged });
      this.#learnAll(exchanged.broadcasts, !isJoining, address);
      done({ is: 'done', learnedCount: exchanged.broadcasts.length });
    });
  }

  #compared({ buckets, events, isJoining }: StreamRequest & { kind: 'compare' }): StreamResponse {
    const { roster } = this.#parts;
    const own = roster.buckets();
    // Hashes do not distinguish dead from left, so dead members are queried one at a time.
    const dead = roster.deadCount === 0 ? undefined : roster.pickDead(this.#deps.random);
    const asked = dead === undefined ? undefined : bucketOf(dead.id);
    const differing = ALL_BUCKETS.filter((at) => own[at] !== buckets[at] || at === asked);
    const known = new Set(events);
    const lacked = this.#parts.events.broadcast.filter(({ event }) => !known.has(event.id));
    const broadcasts = isJoining ? [...this.#lackedBy([], differing), ...lacked] : lacked;
    return {
      kind: 'compared',
      buckets: differing,
      statuses: this.#statuses(differing),
      broadcasts: fitting(broadcasts, this.#deps.transport),
    };
  }

  #exchanged({
    buckets,
    broadcasts,
    statuses,
  }: StreamRequest & { kind: 'exchange' }): StreamResponse {
    for (const piece of broadcasts) this.#parts.learner.learn(piece);
    return { kind: 'exchanged', broadcasts: this.#lackedBy(statuses, buckets) };
  }

  /**
   * The broadcasts that the peer lacks, up to the size limit. Also starts resolving disagreements.
   */
  #lackedBy(theirs: readonly MemberStatus[], buckets: readonly number[]): Broadcast[] {
    const { onDoubted, onRevived, own, roster } = this.#parts;
    const gap = stateDiffTo(theirs, buckets, roster);
    for (const member of this.#some(gap.doubted)) onDoubted(member);
    for (const member of this.#some(gap.revived)) onRevived(member);
    const asTheySee = theirs.find(({ id }) => id === own.metadata.id);
    const isSelfLacked = (asTheySee?.incarnation ?? -1) < own.metadata.incarnation;
    // Refuting a death needs a new incarnation, which only a suspicion triggers.
    if (asTheySee?.state === 'dead' && !isSelfLacked) {
      own.refute(asTheySee.incarnation, 'the member list of a peer');
    }
    const isOwnDue = buckets.length > 0 && own.left === null;
    const isOwnBroadcast = isSelfLacked || asTheySee?.state === 'dead';
    return fitting(
      isOwnDue && isOwnBroadcast ? [own.broadcast, ...gap.broadcasts] : gap.broadcasts,
      this.#deps.transport,
    );
  }

  #statuses(buckets: readonly number[]): MemberStatus[] {
    const { own, roster } = this.#parts;
    const { id, incarnation } = own.metadata;
    const self = { id, incarnation, state: own.left === null ? 'alive' : 'left' } as const;
    return [self, ...statusesIn(buckets, roster)];
  }

  #lacksAny(statuses: readonly MemberStatus[]): boolean {
    const { own, roster } = this.#parts;
    return statuses.some(({ id, state }) => {
      return isPresent(state) && id !== own.metadata.id && roster.get(id) === undefined;
    });
  }

  /**
   * Corrects stale broadcasts. A member that lost its latest incarnation is ignored until it learns
   * it.
   */
  #learnAll(broadcasts: readonly Broadcast[], isSpread: boolean, senderId: string): void {
    const { learner, mail, roster } = this.#parts;
    const stale = broadcasts.filter((piece) => learner.learn(piece, isSpread) === 'stale');
    const better = stale
      .slice(0, CORRECTIONS_MAX)
      .flatMap((piece) => learner.correctionFor(piece) ?? []);
    const corrections = better.flatMap((piece) => withEvidence(piece, roster));
    if (corrections.length > 0) mail.send(senderId, { kind: 'broadcasts' }, corrections);
  }

  /** Other members resolve the rest: after a partition heals, each exchange handles a share. */
  #some(members: readonly Member[]): readonly Member[] {
    if (members.length <= SETTLED_MAX) return members;
    const start = Math.floor(this.#deps.random.next() * members.length);
    return [...members.slice(start), ...members.slice(0, start)].slice(0, SETTLED_MAX);
  }
}

/** @returns the longest prefix that fits into one request or response */
export function fitting(broadcasts: readonly Broadcast[], transport: Transport): Broadcast[] {
  let bytesLeft = BROADCAST_BYTES_MAX;
  const end = broadcasts.findIndex((piece) => {
    bytesLeft -= transport.sizeOf(piece);
    return bytesLeft < 0;
  });
  return broadcasts.slice(0, end === -1 ? broadcasts.length : end);
}

/** @returns the response, or the reason why there is none of this kind */
export function responseOfKind<K extends StreamResponse['kind']>(
  answer: StreamResponse | StreamFailure,
  kind: K,
): (StreamResponse & { kind: K }) | string {
  if (typeof answer === 'string') return STREAM_FAILURES[answer];
  if (answer.kind === 'declined') return answer.reason;
  return isOf(answer, kind) ? answer : `received ${answer.kind} instead of ${kind}`;
}

function isOf<K extends StreamResponse['kind']>(
  answer: StreamResponse,
  kind: K,
): answer is StreamResponse & { kind: K } {
  return answer.kind === kind;
}
