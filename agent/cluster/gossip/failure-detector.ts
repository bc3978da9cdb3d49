import { TimerGroup } from '@/common/base/timer-group';
import type { Awareness } from './awareness';
import { type SuspectBroadcast, suspectKey } from './broadcast';
import type { GossipCounters } from './counters';
import { type Dissemination, RANKS } from './dissemination';
import type { GossipDeps } from './gossip-deps';
import type { History } from './history';
import { lagAwareTimer } from './lag-aware-timer';
import type { Member } from './member';
import type { PacketSender } from './packet-sender';
import type { ProbeOutcome } from './probe';
import type { Roster } from './roster';
import { Suspicion } from './suspicion';
import type { SuspicionLimit } from './suspicion-limit';

interface FailureDetectorParts {
  readonly roster: Roster;
  readonly mail: PacketSender;
  readonly queue: Dissemination;
  readonly awareness: Awareness;
  readonly history: History;
  readonly limit: SuspicionLimit;
  readonly counters: GossipCounters;
  readonly onDeath: (member: Member) => void;
  /** @returns false if the probe cannot start now */
  readonly probe: (member: Member, done: (outcome: ProbeOutcome) => void) => boolean;
}

/**
 * Each member reaches its own verdict. Suspicions accumulate, the suspect has time to refute them,
 * and one peer's claim is never enough.
 */
export class FailureDetector {
  readonly #deps: GossipDeps;
  readonly #parts: FailureDetectorParts;
  readonly #timers: TimerGroup;

  constructor(deps: GossipDeps, parts: FailureDetectorParts) {
    this.#deps = deps;
    this.#parts = parts;
    this.#timers = new TimerGroup(deps.clock);
  }

  /** Raises a suspicion after a local probe has failed. */
  suspect(member: Member, { failure, helpers }: ProbeOutcome & { readonly is: 'failed' }): void {
    const { clock, keys } = this.#deps;
    if (member.state !== 'alive' && member.state !== 'suspect') return;
    if (member.suspicion?.hasReporter(keys.id)) return;
    const report = {
      subject: member.id,
      incarnation: member.incarnation,
      accuser: keys.id,
      atMs: clock.wallMs(),
      failure,
      helpers: [...helpers],
    };
    const unsigned = { kind: 'accused', report } as const;
    this.handleSuspicion(member, { ...unsigned, signature: keys.sign(unsigned) });
  }

  /** Handles an accepted suspicion: current incarnation, signed and within the limits. */
  handleSuspicion(member: Member, broadcast: SuspectBroadcast): void {
    const { suspicion: known } = member;
    const suspicion = known ?? this.#open(member, broadcast);
    if (suspicion.isFull) return;
    if (!suspicion.isConfirmed) this.#parts.mail.spread(broadcast, RANKS.suspicion);
    suspicion.add(broadcast);
    this.#await(member, suspicion);
    if (known === null) this.#witness(member, suspicion);
  }

  /** Discards the suspicions of a member that has refuted them or left. */
  close(member: Member): void {
    const { suspicion } = member;
    if (suspicion === null) return;
    if (member.state === 'suspect') this.#releaseQuotas(suspicion);
    suspicion.end();
    for (const { report } of suspicion.reports) {
      this.#parts.queue.drop(suspectKey(report.subject, report.accuser));
    }
    member.suspicion = null;
    member.verdict = null;
  }

  /** Probes a member that a peer considers dead. A failure counts as two suspicions. */
  verify(member: Member): void {
    this.#parts.probe(member, (outcome) => {
      if (outcome.is !== 'failed') return;
      this.suspect(member, outcome);
      const { suspicion } = member;
      if (suspicion === null || suspicion.isOver) return;
      suspicion.isDeadElsewhere = true;
      this.#await(member, suspicion);
    });
  }

  /** Stops declaring members dead. */
  stop(): void {
    this.#timers.cancelAll();
    for (const member of this.#parts.roster.all()) member.suspicion?.end();
  }

  #open(member: Member, broadcast: SuspectBroadcast): Suspicion {
    const { clock, config, log } = this.#deps;
    const { counters, history, roster } = this.#parts;
    const suspicion = new Suspicion(clock, config, roster.presentCount);
    member.suspicion = suspicion;
    roster.change(member, { state: 'suspect', nowMs: clock.nowMs() });
    counters.suspicions += 1;
    const { accuser, failure } = broadcast.report;
    history.add(member.broadcast.metadata, 'suspected', 'alive → suspect', [broadcast]);
    log.info('member suspected', { member: member.id, accuser, failure });
    return suspicion;
  }

  /**
   * Randomly selected members probe the suspect, repeatedly until there are enough confirmations.
   */
  #witness(member: Member, suspicion: Suspicion): void {
    const { config, keys, random } = this.#deps;
    this.#timers.after(config.probeIntervalMs, () => {
      if (!suspicion.isOver && !suspicion.isConfirmed) this.#witness(member, suspicion);
    });
    const isWitness = random.next() * this.#parts.roster.presentCount < config.witnessesExpected;
    if (!isWitness || suspicion.hasReporter(keys.id)) return;
    this.#parts.probe(member, (outcome) => {
      if (outcome.is === 'failed') this.suspect(member, outcome);
    });
  }

  #await(member: Member, suspicion: Suspicion): void {
    const { clock, config, transport } = this.#deps;
    const onLate = () => this.#parts.awareness.change(1);
    const timer = { clock, transport, graceMs: config.graceMs, onLate };
    suspicion.await((delayMs) =>
      lagAwareTimer(timer, delayMs, () => this.#decide(member, suspicion)),
    );
  }

  #decide(member: Member, suspicion: Suspicion): void {
    if (member.suspicion !== suspicion || member.state !== 'suspect') return;
    const { keys } = this.#deps;
    const seenMs = member.roundTrip?.lastSeenMs ?? Number.NEGATIVE_INFINITY;
    const isConfirmed = suspicion.hasReporter(keys.id) || suspicion.reports.length > 1;
    if (seenMs > suspicion.sinceMs) this.#clearSuspicion(member);
    else if (isConfirmed) this.#declareDead(member, suspicion);
    else this.#confirmByProbe(member, suspicion);
  }

  /** A single peer's suspicion must be confirmed by a local probe. */
  #confirmByProbe(member: Member, suspicion: Suspicion): void {
    const { clock, config } = this.#deps;
    const isProbed = this.#parts.probe(member, (outcome) => {
      if (outcome.is === 'failed') this.suspect(member, outcome);
      else if (member.suspicion === suspicion) this.#clearSuspicion(member);
    });
    if (!isProbed) {
      const again = () => this.#decide(member, suspicion);
      suspicion.await(() => clock.after(config.probeIntervalMs, again));
    }
  }

  /** Clears a suspect that has since responded to this agent. */
  #clearSuspicion(member: Member): void {
    const { clock } = this.#deps;
    this.close(member);
    this.#parts.roster.change(member, { state: 'alive', nowMs: clock.nowMs() });
    this.#parts.history.add(member.broadcast.metadata, 'refuted', 'suspect → alive: it responded');
  }

  #declareDead(member: Member, suspicion: Suspicion): void {
    const { clock, log } = this.#deps;
    const { counters, history, roster } = this.#parts;
    suspicion.end();
    this.#releaseQuotas(suspicion);
    roster.change(member, { state: 'dead', nowMs: clock.nowMs() });
    counters.deaths += 1;
    history.add(member.broadcast.metadata, 'died', 'suspect → dead', suspicion.reports);
    log.info('member died', { member: member.id, accusers: suspicion.reports.length });
    this.#parts.onDeath(member);
  }

  #releaseQuotas({ reports }: Suspicion): void {
    for (const { report } of reports) {
      if (report.accuser !== this.#deps.keys.id) this.#parts.limit.close(report.accuser);
    }
  }
}
