import type { Cancel } from '@/common/base/clock';
import type { Random } from '@/common/base/random';
import type { Awareness } from './awareness';
import type { GossipDeps } from './gossip-deps';
import { lagAwareTimer } from './lag-aware-timer';
import type { Member } from './member';
import type { Broadcast } from './message';
import type { PacketSender } from './packet-sender';
import type { PendingAcks } from './pending-acks';
import type { Roster } from './roster';

export type ProbeOutcome =
  /** `roundTripMs` is set for a direct response to the first ping. */
  | { readonly is: 'answered'; readonly roundTripMs: number | null }
  | {
      readonly is: 'failed';
      readonly failure: 'no-answer' | 'refused';
      readonly helpers: readonly string[];
    };

export interface ProbeDeps extends Pick<GossipDeps, 'clock' | 'config' | 'transport'> {
  readonly random: Random;
  readonly mail: PacketSender;
  readonly roster: Roster;
  readonly awaited: PendingAcks;
  readonly awareness: Awareness;
}

interface ProbePlan {
  readonly member: Member;
  /** The ack timeout before scaling by local health. */
  readonly timeoutMs: number;
  /** Broadcasts that the member needs first, such as suspicions against it. */
  readonly buddy: readonly Broadcast[];
  readonly deps: ProbeDeps;
  readonly done: (outcome: ProbeOutcome) => void;
}

/**
 * One round of failure detection (SWIM §3.1). If the first ping times out, it pings all of the
 * member's addresses, opens a stream and requests indirect probes, since a packet may be lost or
 * only the local path broken. Packets are resent while waiting, which is cheaper than a false
 * suspicion. The first response decides. The probe fails when no response is possible or the
 * interval ends.
 */
export class Probe {
  readonly #member: Member;
  readonly #deps: ProbeDeps;
  readonly #buddy: readonly Broadcast[];
  readonly #done: (outcome: ProbeOutcome) => void;
  readonly #startMs: number;
  readonly #scale: number;
  readonly #timeoutMs: number;
  readonly #sequence: number;
  #cancel: Cancel = () => {};
  #cancelRound: Cancel = () => {};
  #helpers: readonly Member[] = [];
  /** Nack senders, because packets may be duplicated. */
  readonly #nacks = new Set<string>();
  #isOver = false;
  #isWide = false;
  #isRefused = false;
  #isStreamOver = false;

  constructor({ buddy, deps, done, member, timeoutMs }: ProbePlan) {
    this.#member = member;
    this.#deps = deps;
    this.#buddy = buddy;
    this.#done = done;
    this.#startMs = deps.clock.nowMs();
    this.#scale = deps.awareness.scale;
    this.#timeoutMs = timeoutMs * this.#scale;
    this.#sequence = deps.awaited.add({
      ack: () => this.#answer(this.#isWide ? null : deps.clock.nowMs() - this.#startMs),
      nack: (from) => this.#nack(from),
    });
  }

  begin(): void {
    this.#ping(this.#member.address);
    this.#after(this.#timeoutMs, () => this.#widen());
  }

  /** Cancels the probe without an outcome. */
  end(): void {
    this.#isOver = true;
    this.#cancel();
    this.#cancelRound();
    this.#deps.awaited.remove(this.#sequence);
  }

  #ping(address: string): void {
    const target = this.#member.id;
    this.#deps.mail.send(address, { kind: 'ping', sequence: this.#sequence, target }, this.#buddy);
  }

  /** Responses after this point do not measure the round-trip time. */
  #widen(): void {
    this.#isWide = true;
    const { clock, config, random, roster } = this.#deps;
    const leftMs = this.#startMs + config.probeIntervalMs * this.#scale - clock.nowMs();
    this.#after(Math.max(leftMs, this.#timeoutMs), () => this.#fail());
    const isHelper = (one: Member) => one !== this.#member && one.state === 'alive';
    this.#helpers = roster.pick(config.helperCount, random, isHelper);
    this.#askAround(config.helperRounds);
    this.#knock(this.#member.address);
  }

  #askAround(rounds: number): void {
    const { clock, mail } = this.#deps;
    const { id: target, address } = this.#member;
    for (const one of this.#member.broadcast.metadata.addresses) this.#ping(one);
    for (const helper of this.#helpers) {
      const request = { kind: 'ping-req', sequence: this.#sequence, target, address } as const;
      mail.send(helper.address, request);
    }
    if (rounds <= 1) return;
    this.#cancelRound = clock.after(this.#timeoutMs, () => this.#askAround(rounds - 1));
  }

  #knock(address: string): void {
    const { config, mail } = this.#deps;
    const request = { kind: 'ping', target: this.#member.id } as const;
    mail.ask(address, request, config.probeTimeoutMsMax * this.#scale, (answer) => {
      if (this.#isOver) return;
      if (typeof answer === 'object' && answer.kind === 'pong') return this.#answer(null);
      this.#isStreamOver = true;
      this.#isRefused = answer === 'refused';
      if (this.#isRefused) this.#cancelRound();
      this.#failEarly();
      // The host responds but its agent does not, so helpers get only one more timeout.
      if (this.#isRefused && !this.#isOver) this.#after(this.#timeoutMs, () => this.#fail());
    });
  }

  #nack(from: string): void {
    this.#nacks.add(from);
    this.#failEarly();
  }

  #failEarly(): void {
    if (this.#isStreamOver && this.#nacks.size >= this.#helpers.length) this.#fail();
  }

  #answer(roundTripMs: number | null): void {
    this.end();
    this.#deps.awareness.change(-1);
    this.#done({ is: 'answered', roundTripMs });
  }

  /** Missing nacks from helpers lower local health. */
  #fail(): void {
    this.end();
    const missing = this.#helpers.length - this.#nacks.size;
    const isAlone = this.#helpers.length === 0 && !this.#isRefused;
    this.#deps.awareness.change(isAlone ? 1 : Math.max(0, missing));
    this.#done({
      is: 'failed',
      failure: this.#isRefused ? 'refused' : 'no-answer',
      helpers: this.#helpers.map(({ id }) => id),
    });
  }

  /** Replaces any previous timer. */
  #after(delayMs: number, callback: () => void): void {
    const { awareness, clock, config, transport } = this.#deps;
    const onLate = () => awareness.change(1);
    const timer = { clock, transport, graceMs: config.graceMs, onLate };
    this.#cancel();
    this.#cancel = lagAwareTimer(timer, delayMs, callback);
  }
}
