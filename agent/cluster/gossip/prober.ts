import type { Cancel } from '@/common/base/clock';
import { TimerGroup } from '@/common/base/timer-group';
import type { Awareness } from './awareness';
import type { GossipCounters } from './counters';
import type { GossipDeps } from './gossip-deps';
import type { Member } from './member';
import type { Broadcast, Packet } from './message';
import type { PacketSender } from './packet-sender';
import { PendingAcks } from './pending-acks';
import { Probe, type ProbeDeps, type ProbeOutcome } from './probe';
import type { Roster } from './roster';
import { RoundTrip } from './round-trip';

/**
 * Limit on probes besides the periodic one: confirmations, user requests and list disagreements.
 */
const EXTRA_PROBES_MAX = 8;
/** Maximum concurrent indirect probes for other members. */
const INDIRECT_PROBES_MAX = 256;

interface ProberParts {
  readonly roster: Roster;
  readonly mail: PacketSender;
  readonly awareness: Awareness;
  readonly counters: GossipCounters;
  /** The periodic probe failed. */
  readonly onFailure: (member: Member, outcome: ProbeOutcome & { readonly is: 'failed' }) => void;
  /** A dead member responded. */
  readonly onRevenant: (member: Member) => void;
}

/** Receives a probe's outcome, or undefined if it was cancelled. */
type Asker = (outcome?: ProbeOutcome) => void;

/** Probes one member per interval and serves indirect probe requests. */
export class Prober {
  readonly #deps: GossipDeps;
  readonly #parts: ProberParts;
  readonly #awaited: PendingAcks;
  readonly #probeDeps: ProbeDeps;
  readonly #probes = new Map<Member, Probe>();
  readonly #askers = new Map<Member, Asker[]>();
  readonly #favours = new Set<number>();
  readonly #timers: TimerGroup;
  #usual: RoundTrip | null = null;
  #returned: Member | undefined;
  #cancel: Cancel = () => {};

  constructor(deps: GossipDeps, parts: ProberParts) {
    this.#deps = deps;
    this.#parts = parts;
    this.#timers = new TimerGroup(deps.clock);
    this.#awaited = new PendingAcks(deps.random);
    const { clock, config, random, transport } = deps;
    this.#probeDeps = { clock, config, random, transport, awaited: this.#awaited, ...parts };
  }

  /** Starts after a random fraction of the interval, so that members do not probe in lockstep. */
  start(): void {
    const { clock, config, random } = this.#deps;
    this.#parts.roster.onListed = () => {};
    this.#cancel = clock.after(random.next() * config.probeIntervalMs, () => this.#tick());
  }

  stop(): void {
    this.#parts.roster.onListed = () => {};
    this.#cancel();
    this.#timers.cancelAll();
    for (const member of this.#probes.keys()) this.end(member);
    this.#awaited.clear();
  }

  /**
   * Starts an extra probe.
   * @returns false if too many are running, or the member is already being probed or in another
   *   zone
   */
  probeAlso(member: Member, done: (outcome: ProbeOutcome) => void): boolean {
    if (this.#parts.roster.isRemote(member)) return false;
    if (this.#probes.size > EXTRA_PROBES_MAX || this.#probes.has(member)) return false;
    this.#probe(member, done);
    return true;
  }

  /** Probes for a user, who needs only the outcome. Reuses a probe in progress. */
  ask(member: Member, done: Asker): void {
    this.#askers.set(member, [...(this.#askers.get(member) ?? []), done]);
    if (!this.#probes.has(member)) this.#probe(member, () => {});
  }

  /**
   * Probes a revived member next, because its metadata may be a replay. If many return together,
   * the last is probed.
   */
  probeNext(member: Member): void {
    this.#returned = member;
  }

  /** Cancels any probe of the member, without an outcome. */
  end(member: Member): void {
    this.#probes.get(member)?.end();
    this.#ended(member);
  }

  /** Pings a dead member with the evidence, so that it can refute it. */
  pingDead(member: Member): void {
    const { clock, config } = this.#deps;
    const startMs = clock.nowMs();
    const sequence = this.#awaited.add({
      ack: () => {
        this.#awaited.remove(sequence);
        this.#markSeen(member, clock.nowMs() - startMs);
        if (member.state === 'dead') this.#parts.onRevenant(member);
      },
      nack: () => {},
    });
    this.#timers.after(config.probeTimeoutMsMax * 2, () => this.#awaited.remove(sequence));
    const ping = { kind: 'ping', sequence, target: member.id } as const;
    this.#parts.mail.send(member.address, ping, this.#buddyBroadcasts(member));
  }

  /** Pings a member with the order to leave. @param done receives whether it still responded */
  pingEvicted(member: Member, done: (responded: boolean) => void): void {
    const { clock, config } = this.#deps;
    let responded = false;
    const sequence = this.#awaited.add({
      ack() {
        responded = true;
      },
      nack() {},
    });
    clock.after(config.probeIntervalMs, () => {
      this.#awaited.remove(sequence);
      done(responded);
    });
    const ping = { kind: 'ping', sequence, target: member.id } as const;
    this.#parts.mail.send(member.address, ping, member.left === null ? [] : [member.left]);
  }

  ack(sequence: number): void {
    this.#awaited.ack(sequence);
  }

  nack(sequence: number, from: string): void {
    this.#awaited.nack(sequence, from);
  }

  /** Runs an indirect probe for another member, only to a known member at its known address. */
  probeIndirectly(
    asker: string,
    { sequence, target }: Packet & { readonly kind: 'ping-req' },
  ): void {
    const { mail, roster } = this.#parts;
    const member = roster.get(target);
    const finish = (kind: 'ack' | 'nack'): void => {
      mail.send(asker, { kind, sequence });
    };
    if (
      member === undefined ||
      roster.isRemote(member) ||
      this.#favours.size >= INDIRECT_PROBES_MAX
    ) {
      finish('nack');
      return;
    }
    const own = this.#awaited.add({
      ack: () => this.#endFavour(own, () => finish('ack')),
      nack() {},
    });
    this.#favours.add(own);
    // Send a nack on timeout, but forward a late ack while it is still useful.
    const cancel = this.#timers.after(this.#timeoutMs(member), () => finish('nack'));
    this.#timers.after(this.#deps.config.probeIntervalMs, () => this.#endFavour(own, cancel));
    mail.send(
      member.address,
      { kind: 'ping', sequence: own, target },
      this.#buddyBroadcasts(member),
    );
  }

  #endFavour(sequence: number, then: () => void): void {
    this.#awaited.remove(sequence);
    if (this.#favours.delete(sequence)) then();
  }

  #tick(): void {
    const { clock, config, random } = this.#deps;
    const { awareness, onFailure, roster } = this.#parts;
    if (roster.size === 0 && roster.presentCount === 1) {
      // There is nothing to probe until another member appears.
      roster.onListed = () => this.start();
      return;
    }
    const delayMs = config.probeIntervalMs * awareness.scale;
    this.#cancel = clock.after(delayMs, () => this.#tick());
    const returned = this.#returned?.state === 'alive' ? this.#returned : undefined;
    this.#returned = undefined;
    for (const member of [roster.nextToProbe(random), returned]) {
      if (member === undefined || this.#probes.has(member) || roster.isRemote(member)) continue;
      this.#probe(member, (outcome) => {
        if (outcome.is === 'failed') onFailure(member, outcome);
      });
    }
    this.#nudgeDead();
  }

  /** The zone-wide rate of these pings is constant, regardless of zone size. */
  #nudgeDead(): void {
    const { config, random } = this.#deps;
    const { roster } = this.#parts;
    if (roster.deadCount === 0) return;
    if (random.next() * roster.presentCount >= config.deadPingsExpected) return;
    const member = roster.pickDead(random);
    if (member !== undefined) this.pingDead(member);
  }

  #probe(member: Member, done: (outcome: ProbeOutcome) => void): void {
    const { counters } = this.#parts;
    counters.probes += 1;
    const deps = this.#probeDeps;
    const buddy = this.#buddyBroadcasts(member);
    const finish = (outcome: ProbeOutcome): void => {
      this.#ended(member, outcome);
      if (outcome.is === 'failed') counters.probesFailed += 1;
      else this.#markSeen(member, outcome.roundTripMs);
      done(outcome);
    };
    const timeoutMs = this.#timeoutMs(member);
    const probe = new Probe({ member, timeoutMs, buddy, deps, done: finish });
    this.#probes.set(member, probe);
    probe.begin();
  }

  #ended(member: Member, outcome?: ProbeOutcome): void {
    const askers = this.#askers.get(member) ?? [];
    this.#probes.delete(member);
    this.#askers.delete(member);
    for (const notify of askers) notify(outcome);
  }

  #markSeen(member: Member, roundTripMs: number | null): void {
    const nowMs = this.#deps.clock.nowMs();
    if (roundTripMs === null) {
      if (member.roundTrip !== null) member.roundTrip.lastSeenMs = nowMs;
      return;
    }
    if (this.#usual === null) this.#usual = new RoundTrip(roundTripMs, nowMs);
    else this.#usual.add(roundTripMs, nowMs);
    if (member.roundTrip === null) member.roundTrip = new RoundTrip(roundTripMs, nowMs);
    else member.roundTrip.add(roundTripMs, nowMs);
  }

  /** Uses the zone's typical round trip for a member that was never probed. */
  #timeoutMs(member: Member): number {
    const { probeTimeoutMsMin, probeTimeoutMsMax } = this.#deps.config;
    const wantedMs = (member.roundTrip ?? this.#usual)?.timeoutMs ?? probeTimeoutMsMax;
    return Math.min(probeTimeoutMsMax, Math.max(probeTimeoutMsMin, wantedMs));
  }

  #buddyBroadcasts(member: Member): readonly Broadcast[] {
    return this.#deps.config.hasBuddy ? (member.suspicion?.reports ?? []) : [];
  }
}
