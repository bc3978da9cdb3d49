import { LAN } from '@/agent/cluster/gossip/config';
import type { MemberChange } from '@/common/fleet/member';
import { between, chance, oneOf } from './support/chance';
import { KeyServer } from './support/key-server';
import { type Breach, RunningRules } from './support/running-rules';
import { SimCluster } from './support/sim-cluster';
import type { SimMember } from './support/sim-member';
import { FAIR } from './support/weather';
import { nameOf } from './support/zone-rules';

const ROTATE_MS = 10_000;
const CHURN_MS = 20_000;
const DOWN_MS_MAX = 15_000;
const LOOK_MS = 500;
/** A tenth of the members stays offline until this many keys are retired. */
const MISSED_CHANGES = 2;
/** Approximate duration of a rotation, for runs without rotation. */
const CHANGE_MS = 25_000;
const AWAY_SHARE = 0.1;
const REST_MS = 20_000;
/** Deadline for rejoining. */
const BACK_MS_MAX = 60_000;
/** Broadcasts about a member that just returned may still be in flight. */
const SETTLED_MS = 30_000;

export interface RotationOptions {
  readonly members: number;
  /** Between members. */
  readonly lossRate: number;
  /** Between members and the server. */
  readonly uplinkLossRate: number;
  readonly durationMs: number;
  /** If false, the same scenario runs without key rotation. */
  readonly isRotating: boolean;
}

export interface RotationStory {
  readonly seed: number;
  readonly breaches: readonly Breach[];
  /** Keys that were retired. */
  readonly changes: number;
  /** Suspicions of members that were always healthy and reachable, caused by heavy loss. */
  readonly falseSuspicions: number;
  /** Rejoin time of each member that was offline while its key was retired. */
  readonly backMs: readonly number[];
  readonly hash: string;
}

/**
 * Rotates keys continuously on a lossy network, under churn, with some agents missing rotations.
 */
export function tellRotationStory(seed: number, options: RotationOptions): RotationStory {
  return new RotationPlay(seed, options).toTheEnd();
}

class RotationPlay {
  readonly #seed: number;
  readonly #options: RotationOptions;
  readonly #rules = new RunningRules();
  readonly #cluster: SimCluster;
  readonly #server: KeyServer;
  /** Until when verdicts about or by a member are ignored. */
  readonly #unsettledMs = new Map<SimMember, number>();
  readonly #backMs: number[] = [];
  #falseSuspicions = 0;
  #away: readonly SimMember[] = [];
  /** An attacker with the first key and no server. */
  readonly #thief: SimMember | undefined;

  constructor(seed: number, options: RotationOptions) {
    const { members, lossRate, uplinkLossRate } = options;
    this.#seed = seed;
    this.#options = options;
    this.#cluster = new SimCluster({
      ...{ seed, members, newcomers: 1, config: LAN },
      keyringOf: () => KeyServer.firstRing(),
      witness: {
        heard: (member, event) => this.#rules.heard(member, event),
        changed: (member, change) => {
          this.#rules.changed(member, change);
          this.#count(member, change);
        },
      },
    });
    this.#rules.watch(this.#cluster);
    this.#cluster.network.weather = { ...FAIR, lossRate };
    this.#server = new KeyServer(this.#cluster, seed, { ...FAIR, lossRate: uplinkLossRate });
    this.#thief = this.#cluster.members[members];
    for (const member of this.#honest) this.#server.connect(member);
  }

  toTheEnd(): RotationStory {
    const { agenda } = this.#cluster;
    if (this.#options.isRotating) this.#rotateLater(ROTATE_MS);
    this.#churnLater(chance(this.#seed, 'churn'));
    agenda.in(REST_MS, () => this.#takeAway(0));
    while (agenda.nowMs < this.#options.durationMs) {
      this.#cluster.run(LOOK_MS);
      this.#rules.look();
      this.#watchThief();
    }
    return {
      seed: this.#seed,
      breaches: this.#rules.breaches,
      changes: this.#server.changes,
      falseSuspicions: this.#falseSuspicions,
      backMs: this.#backMs,
      hash: this.#cluster.trace.hash,
    };
  }

  #count(by: SimMember, { change, id }: MemberChange): void {
    if (change !== 'suspected' && change !== 'died') return;
    const subject = this.#cluster.members.find((member) => member.id === id);
    if (subject === undefined || !this.#isSettled(subject) || !this.#isSettled(by)) return;
    if (change === 'suspected') this.#falseSuspicions += 1;
    else this.#breach('nobody is dead to others for a key', `${nameOf(subject)} to ${nameOf(by)}`);
  }

  get #honest(): readonly SimMember[] {
    return this.#cluster.members.slice(0, this.#options.members);
  }

  get #settled(): readonly SimMember[] {
    return this.#honest.filter((member) => this.#isSettled(member));
  }

  #isSettled(member: SimMember): boolean {
    return (
      member !== this.#thief && this.#cluster.agenda.nowMs >= (this.#unsettledMs.get(member) ?? 0)
    );
  }

  /** A rotation is due every ten seconds, or as soon as the previous one finishes. */
  #rotateLater(dueMs: number): void {
    const { agenda } = this.#cluster;
    agenda.at(Math.max(dueMs, agenda.nowMs + LOOK_MS), () => {
      this.#rotateLater(this.#server.rotate() ? dueMs + ROTATE_MS : dueMs);
    });
  }

  #churnLater(random: ReturnType<typeof chance>): void {
    const { agenda } = this.#cluster;
    agenda.in(CHURN_MS, () => {
      const member = oneOf(random, this.#settled);
      const downMs = between(random, 0, DOWN_MS_MAX);
      this.#unsettledMs.set(member, agenda.nowMs + downMs + SETTLED_MS);
      member.crash();
      agenda.in(downMs, () => {
        member.start(true);
        this.#server.connect(member);
        // Its active key has been retired, so treat it like a member that was offline.
        if (!this.#server.isCurrent(member)) this.#awaitBack([member], agenda.nowMs);
      });
      this.#churnLater(random);
    });
  }

  /** Partitions some members and powers off others. */
  #takeAway(round: number): void {
    const { agenda, network } = this.#cluster;
    const count = Math.max(1, Math.round(this.#options.members * AWAY_SHARE));
    this.#away = this.#settled.slice(0, -1).slice(-count);
    const isCut = round % 2 === 0;
    for (const member of this.#away) {
      this.#unsettledMs.set(member, Number.POSITIVE_INFINITY);
      if (!isCut) member.powerOff();
    }
    if (isCut) network.partition(new Map(this.#away.map(({ address }) => [address, 1])));
    this.#awaitChanges(round, agenda.nowMs, this.#server.changes + MISSED_CHANGES);
  }

  #awaitChanges(round: number, sinceMs: number, changes: number): void {
    const { agenda, network } = this.#cluster;
    agenda.in(LOOK_MS, () => {
      const isMissed = this.#options.isRotating
        ? this.#server.changes >= changes
        : agenda.nowMs > sinceMs + MISSED_CHANGES * CHANGE_MS;
      if (!isMissed) return this.#awaitChanges(round, sinceMs, changes);
      network.partition(new Map());
      network.rejoin();
      for (const member of this.#away) {
        if (member.gossip !== undefined) continue;
        member.start(true);
        this.#server.connect(member);
      }
      const goOn = () => agenda.in(REST_MS, () => this.#takeAway(round + 1));
      this.#awaitBack(this.#away, agenda.nowMs, goOn);
    });
  }

  #awaitBack(awaited: readonly SimMember[], sinceMs: number, done = () => {}): void {
    const { agenda } = this.#cluster;
    for (const member of awaited) this.#unsettledMs.set(member, Number.POSITIVE_INFINITY);
    agenda.in(LOOK_MS, () => {
      const tookMs = agenda.nowMs - sinceMs;
      const missing = awaited.filter((member) => !this.#isBack(member));
      for (const member of awaited) {
        if (missing.includes(member)) continue;
        this.#backMs.push(tookMs);
        this.#unsettledMs.set(member, agenda.nowMs + SETTLED_MS);
      }
      if (missing.length > 0 && tookMs > BACK_MS_MAX) {
        const detail = missing.map(nameOf).join();
        this.#breach('whoever was away is back within a minute', detail);
      } else if (missing.length > 0) return this.#awaitBack(missing, sinceMs, done);
      done();
    });
  }

  /**
   * Whether it and all healthy members see each other as alive, without relying on a key whose
   * retirement is still propagating.
   */
  #isBack(member: SimMember): boolean {
    if (!this.#server.isCurrent(member)) return false;
    const others = this.#settled;
    const holds = (one: SimMember, other: SimMember) =>
      one.gossip?.find(other.id)?.state === 'alive';
    return others.every((other) => holds(other, member) && holds(member, other));
  }

  /** The attacker joins once all reporting members know that its key is retired. */
  #watchThief(): void {
    const thief = this.#thief;
    if (thief === undefined || this.#server.changes < 2) return;
    if (thief.gossip === undefined) thief.start(true);
    const fooled = this.#settled.find(({ gossip }) => gossip?.find(thief.id) !== undefined);
    if (fooled !== undefined) {
      this.#breach('a retired key opens nothing', `${nameOf(fooled)} lists the thief`);
    }
  }

  #breach(rule: string, detail: string): void {
    this.#rules.breaches.push({ rule, atMs: this.#cluster.agenda.nowMs, detail });
  }
}

/** Failure details for debugging. */
export function rotationFailure({ seed, breaches, hash }: RotationStory): string {
  const lines = breaches
    .slice(0, 5)
    .map(
      ({ rule, atMs, detail }) => `  ${(atMs / 1_000).toFixed(3)} s: not so: ${rule}: ${detail}`,
    );
  return [`seed ${seed}, trace ${hash}`, ...lines].join('\n');
}
