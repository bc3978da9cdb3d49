import { LAN } from '@/agent/cluster/gossip/config';
import { chance, oneOf } from './support/chance';
import { KeyThief } from './support/key-thief';
import { type Breach, RunningRules } from './support/running-rules';
import { SimCluster } from './support/sim-cluster';
import type { SimMember } from './support/sim-member';
import { standingOf } from './support/standing';
import { brokenBy, isJoined, nameOf, ZONE_RULES } from './support/zone-rules';
import { type ZoneSchedule, zoneScheduleOf } from './support/zone-schedule';

/** Deadline for every zone to have exactly its permitted view. */
const REST_MS = 60_000;
const LOOK_MS = 1_000;
/** An undetected death also counts as unreported. */
const DEATH_MS_MAX = 60_000;
/** Deadline for ancestor zones to learn of a death once its whole zone knows. */
const TOLD_MS_MAX = 2_000;
const STEP_MS = 50;

export interface ZoneStory {
  readonly schedule: ZoneSchedule;
  readonly breaches: readonly Breach[];
  readonly hash: string;
  readonly simulatedMs: number;
  /**
   * Time for a death to propagate from its zone to all ancestors; absent if they have no members.
   */
  readonly toldMs: number | undefined;
}

/** Runs one seed of nested zones: faults, a fault-free minute, invariant checks and one death. */
export function tellZoneStory(seed: number, isReal = false): ZoneStory {
  const schedule = zoneScheduleOf(seed);
  const rules = new RunningRules();
  const { members, newcomers, zones } = schedule;
  const cluster = new SimCluster({
    ...{ seed, members, newcomers, zones, isReal },
    config: LAN,
    witness: rules,
  });
  rules.watch(cluster);
  const play = new ZonePlay(cluster, schedule, rules);
  return {
    schedule,
    toldMs: play.toTheEnd(),
    breaches: rules.breaches,
    hash: cluster.trace.hash,
    simulatedMs: cluster.agenda.nowMs * cluster.members.length,
  };
}

class ZonePlay {
  readonly #cluster: SimCluster;
  readonly #schedule: ZoneSchedule;
  readonly #rules: RunningRules;
  readonly #thief: KeyThief | undefined;

  constructor(cluster: SimCluster, schedule: ZoneSchedule, rules: RunningRules) {
    this.#cluster = cluster;
    this.#schedule = schedule;
    this.#rules = rules;
    const { seed, stolenKeyOf, zones } = schedule;
    const names = ['top', ...zones.tree.below('top')];
    const random = chance(seed, 'thief');
    if (stolenKeyOf !== '') this.#thief = new KeyThief(cluster, stolenKeyOf, names, random);
    this.#watchProbes();
  }

  toTheEnd(): number | undefined {
    const { calmFromMs, calmWeather, faults } = this.#schedule;
    for (const { atMs, fault } of faults) {
      this.#runUntil(atMs);
      this.#cluster.apply(fault);
    }
    this.#runUntil(calmFromMs);
    this.#thief?.stop();
    this.#cluster.network.weather = calmWeather;
    // Like the server, give each live member seeds from its zone and above.
    for (const { address, gossip, zone } of standingOf(this.#cluster).present) {
      const seeds = this.#cluster.seedsOf(zone).filter((seed) => seed !== address);
      gossip?.setSeeds(seeds);
    }
    this.#runUntil(calmFromMs + REST_MS);
    for (const rule of ZONE_RULES) {
      // A zone's key allows arbitrary claims to that zone about its ancestors.
      const isTrusted = ({ zone }: SimMember) => !this.#isReached(zone);
      const detail = brokenBy(rule, this.#cluster, this.#schedule.zones, isTrusted);
      if (detail !== undefined) this.#breach(rule.sentence, detail);
    }
    return this.#rules.breaches.length > 0 ? undefined : this.#timeOneDeath();
  }

  #runUntil(untilMs: number): void {
    const { agenda } = this.#cluster;
    while (agenda.nowMs < untilMs) {
      this.#cluster.run(Math.min(LOOK_MS, untilMs - agenda.nowMs));
      this.#rules.look();
      this.#watchThief();
    }
  }

  /** Kills a member that has peers left in its zone and in an ancestor zone. */
  #timeOneDeath(): number | undefined {
    const { tree } = this.#schedule.zones;
    const standing = standingOf(this.#cluster);
    const { present } = standing;
    const matesOf = (one: SimMember) => present.filter(({ zone }) => zone === one.zone);
    const aboveOf = ({ zone }: SimMember) =>
      present.filter((other) => {
        return tree.above(zone).includes(other.zone) && isJoined(standing, tree, zone, other.zone);
      });
    // A clone that was not muted, as the encrypted transport would ensure, continues in its place.
    const isSingle = (one: SimMember) =>
      this.#cluster.members.every((other) => other === one || other.id !== one.id);
    const mortal = present
      .filter(isSingle)
      .filter((one) => matesOf(one).length > 2 && aboveOf(one).length > 0);
    if (mortal.length === 0) return undefined;
    const victim = oneOf(chance(this.#schedule.seed, 'death'), mortal);
    victim.crash();
    const nearMs = this.#whenKnown(victim, matesOf(victim));
    const farMs = this.#whenKnown(victim, aboveOf(victim));
    const toldMs = nearMs === undefined || farMs === undefined ? undefined : farMs - nearMs;
    if (toldMs === undefined || toldMs > TOLD_MS_MAX) {
      const detail = `${nameOf(victim)}: ${toldMs ?? 'never'} ms after its own zone`;
      this.#breach(`a death below is known above within ${TOLD_MS_MAX} ms`, detail);
    }
    return toldMs;
  }

  #whenKnown(victim: SimMember, observers: readonly SimMember[]): number | undefined {
    const { agenda } = this.#cluster;
    const untilMs = agenda.nowMs + DEATH_MS_MAX;
    const isKnown = () =>
      observers.every((one) => one === victim || one.gossip?.find(victim.id)?.state === 'dead');
    while (!isKnown() && agenda.nowMs < untilMs) this.#cluster.run(STEP_MS);
    return isKnown() ? agenda.nowMs : undefined;
  }

  #watchProbes(): void {
    const { members, network } = this.#cluster;
    network.onSent = (packet, { address }) => {
      if (packet.kind !== 'ping') return;
      const prober = members.find((member) => member.address === address);
      const held = prober?.gossip?.find(packet.target)?.metadata.zone;
      if (prober === undefined || held === undefined || held === prober.zone) return;
      this.#breach('nobody is probed from another zone', `${nameOf(prober)} probes one of ${held}`);
    };
  }

  #watchThief(): void {
    const success = this.#thief?.successAmong((zone) => this.#isReached(zone));
    if (success === undefined) return;
    this.#breach('the key of a zone opens no other but those below it', success);
  }

  /** Whether the stolen key, if any, gives access to the zone. */
  #isReached(zone: string): boolean {
    const { stolenKeyOf, zones } = this.#schedule;
    return stolenKeyOf !== '' && [stolenKeyOf, ...zones.tree.below(stolenKeyOf)].includes(zone);
  }

  #breach(rule: string, detail: string): void {
    this.#rules.breaches.push({ rule, atMs: this.#cluster.agenda.nowMs, detail });
  }
}
