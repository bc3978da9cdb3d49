import { LAN } from '@/agent/cluster/gossip/config';
import type { ClusterEvent } from '@/common/fleet/member';
import { chance, oneOf } from './support/chance';
import { faultLines } from './support/fault';
import { Liar } from './support/liar';
import { REST_RULES, type World } from './support/rest-rules';
import { type Breach, RunningRules } from './support/running-rules';
import { type Schedule, type ScheduleLimits, scheduleOf } from './support/schedule';
import { SimCluster } from './support/sim-cluster';
import type { SimMember } from './support/sim-member';
import { standingOf } from './support/standing';

/** Deadline for lasting convergence. */
const REST_MS = 60_000;
const AFTERWARDS_MS = 15_000;
/** When an event is sent in the fault-free period; a list exchange is still to come. */
const EVENT_MS = 20_000;
/** Time for a broadcast to reach all members. */
const SPREAD_MS = 15_000;
const LOOK_MS = 1_000;

/** How long a scenario continues after its faults. */
export const CALM_MS = REST_MS + AFTERWARDS_MS;

export interface Story {
  readonly schedule: Schedule;
  readonly breaches: readonly Breach[];
  /** Hash of the whole trace; deterministic for a seed. */
  readonly hash: string;
  readonly simulatedMs: number;
}

/** Runs one seed: faults, a fault-free minute, then the invariant checks. */
export function tellStory(seed: number, limits: ScheduleLimits, isReal = false): Story {
  const schedule = scheduleOf(seed, limits);
  const rules = new RunningRules();
  const cluster = new SimCluster({
    seed,
    members: schedule.members,
    newcomers: schedule.newcomers,
    config: LAN,
    witness: rules,
    isReal,
  });
  rules.watch(cluster);
  const liar = schedule.hasLiar ? cluster.members[schedule.members - 1] : undefined;
  rules.liarId = liar?.id;
  if (liar !== undefined) new Liar(cluster, liar, chance(seed, 'liar'));
  const play = new Play(cluster, schedule, rules, liar?.id);
  try {
    play.toTheEnd();
  } catch (error) {
    const detail = error instanceof Error ? (error.stack ?? error.message) : String(error);
    rules.breaches.push({ rule: 'nothing is thrown', atMs: cluster.agenda.nowMs, detail });
  }
  return {
    schedule,
    breaches: rules.breaches,
    hash: cluster.trace.hash,
    simulatedMs: cluster.agenda.nowMs * cluster.members.length,
  };
}

class Play {
  readonly #cluster: SimCluster;
  readonly #schedule: Schedule;
  readonly #rules: RunningRules;
  readonly #liarId: string | undefined;

  constructor(cluster: SimCluster, schedule: Schedule, rules: RunningRules, liarId?: string) {
    this.#cluster = cluster;
    this.#schedule = schedule;
    this.#rules = rules;
    this.#liarId = liarId;
  }

  toTheEnd(): void {
    const { faults, calmFromMs, calmWeather } = this.#schedule;
    for (const { atMs, fault } of faults) {
      this.#runUntil(atMs);
      this.#cluster.apply(fault);
    }
    this.#runUntil(calmFromMs);
    this.#cluster.network.weather = calmWeather;
    this.#bringSeed();
    this.#runUntil(calmFromMs + EVENT_MS);
    const event = this.#tell();
    this.#runUntil(calmFromMs + REST_MS - SPREAD_MS);
    const told = this.#told();
    this.#runUntil(calmFromMs + REST_MS);
    this.#judge(told);
    this.#rules.isAtRest = true;
    this.#runUntil(calmFromMs + REST_MS + AFTERWARDS_MS);
    this.#judge(told);
    if (event !== undefined) this.#judgeEvent(event);
  }

  /**
   * A member without peers or a reachable seed correctly stays alone, and a cloned or malicious
   * seed may not respond. So start a seed, or give all members a new one if none is left.
   */
  #bringSeed(): void {
    const { members, seeds } = this.#cluster;
    const well = this.#well();
    if (well.some((member) => seeds.includes(member))) return;
    const isCloned = ({ id }: SimMember) => members.filter((one) => one.id === id).length > 1;
    const seed = seeds.find((member) => !isCloned(member) && member.id !== this.#liarId);
    if (seed !== undefined) seed.start(true);
    else for (const { gossip } of well) gossip?.setSeeds(well.map(({ address }) => address));
  }

  #runUntil(untilMs: number): void {
    while (this.#cluster.agenda.nowMs < untilMs) {
      this.#cluster.run(Math.min(LOOK_MS, untilMs - this.#cluster.agenda.nowMs));
      this.#rules.look();
    }
  }

  #told(): Map<string, number> {
    const { present } = standingOf(this.#cluster);
    return new Map(present.map(({ id, gossip }) => [id, gossip?.self.metadata.incarnation ?? -1]));
  }

  #judge(told: ReadonlyMap<string, number>): void {
    const cluster = this.#cluster;
    const liarId = this.#liarId;
    const isFindingOut = (observer: string, subject: string) =>
      liarId !== undefined && this.#rules.wasJustShown(observer, subject);
    const world: World = { cluster, standing: standingOf(cluster), told, liarId, isFindingOut };
    for (const { sentence, broken } of REST_RULES) {
      const detail = broken(world);
      if (detail !== undefined) this.#breach(sentence, detail);
    }
  }

  #tell(): ClusterEvent | undefined {
    const tellers = this.#well();
    if (tellers.length === 0) return undefined;
    return oneOf(chance(this.#schedule.seed, 'event'), tellers).tell('at rest');
  }

  #judgeEvent(event: ClusterEvent): void {
    const deaf = this.#well().find((member) => !this.#rules.hasHeard(member, event));
    if (deaf !== undefined) this.#breach('an event at rest is heard by all', deaf.id);
  }

  #well(): SimMember[] {
    return standingOf(this.#cluster).present.filter(({ id }) => id !== this.#liarId);
  }

  #breach(rule: string, detail: string): void {
    this.#rules.breaches.push({ rule, atMs: this.#cluster.agenda.nowMs, detail });
  }
}

/** Failure details for debugging. */
export function failureText({ schedule, breaches, hash }: Omit<Story, 'simulatedMs'>): string {
  const { seed, members, newcomers, hasLiar, calmFromMs } = schedule;
  const who = `${members} members, ${newcomers} newcomers${hasLiar ? ', a liar' : ''}`;
  const broken = breaches
    .slice(0, 5)
    .map(
      ({ rule, atMs, detail }) => `  ${(atMs / 1_000).toFixed(3)} s: not so: ${rule}: ${detail}`,
    );
  return [
    `seed ${seed}: ${who}, calm from ${(calmFromMs / 1_000).toFixed(3)} s, trace ${hash}`,
    faultLines(schedule.faults),
    ...broken,
  ].join('\n');
}
