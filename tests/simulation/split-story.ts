import { LAN } from '@/agent/cluster/gossip/config';
import type { Random } from '@/common/base/random';
import { between, chance, oneOf, wholeBetween } from './support/chance';
import { REST_RULES } from './support/rest-rules';
import { type Breach, RunningRules } from './support/running-rules';
import { SimCluster } from './support/sim-cluster';
import type { SimMember } from './support/sim-member';
import { standingOf } from './support/standing';
import { FAIR } from './support/weather';
import { nameOf } from './support/zone-rules';

/**
 * `cut`: a partition into two to four parts. `off`: all members lose power at once. `seedless`:
 * members start without state while no seed responds.
 */
const KINDS = ['cut', 'cut', 'cut', 'off', 'seedless'] as const;

const SETTLED_MS = 20_000;
const APART_MS_MIN = 1_000;
const ONE_MS_MAX = 60_000;
/** How long permanently departed members are observed afterwards. */
const AFTERWARDS_MS = 120_000;
const LOOK_MS = 250;

export interface SplitOptions {
  readonly members: number;
  /** Maximum split duration; seconds are as likely as hours. */
  readonly apartMsMax: number;
}

export interface SplitStory {
  readonly seed: number;
  readonly kind: (typeof KINDS)[number];
  readonly apartMs: number;
  /** Time to merge after connectivity returns; undefined on timeout. */
  readonly oneMs: number | undefined;
  readonly breaches: readonly Breach[];
  readonly hash: string;
  readonly simulatedMs: number;
}

/** Splits a cluster, removes members meanwhile, and expects it to merge unaided. */
export function tellSplitStory(seed: number, options: SplitOptions): SplitStory {
  return new SplitPlay(seed, options).toTheEnd();
}

class SplitPlay {
  readonly #seed: number;
  readonly #random: Random;
  readonly #rules = new RunningRules();
  readonly #cluster: SimCluster;
  readonly #kind: SplitStory['kind'];
  readonly #apartMs: number;

  constructor(seed: number, { members, apartMsMax }: SplitOptions) {
    this.#seed = seed;
    this.#random = chance(seed, 'split');
    this.#kind = oneOf(this.#random, KINDS);
    this.#apartMs = APART_MS_MIN * (apartMsMax / APART_MS_MIN) ** this.#random.next();
    this.#cluster = new SimCluster({ seed, members, config: LAN, witness: this.#rules });
    this.#rules.watch(this.#cluster);
    this.#cluster.network.weather = { ...FAIR, lossRate: between(this.#random, 0, 0.05) };
  }

  toTheEnd(): SplitStory {
    const cluster = this.#cluster;
    cluster.run(SETTLED_MS);
    this.#fallApart();
    const oneMs = this.#awaitOne();
    if (oneMs !== undefined) this.#watchOne();
    return {
      seed: this.#seed,
      kind: this.#kind,
      apartMs: this.#apartMs,
      oneMs,
      breaches: this.#rules.breaches,
      hash: cluster.trace.hash,
      simulatedMs: cluster.agenda.nowMs * cluster.members.length,
    };
  }

  #fallApart(): void {
    if (this.#kind === 'cut') this.#cut();
    else if (this.#kind === 'off') this.#turnOff();
    else this.#beginWithoutSeeds();
  }

  /** One member is killed and one leaves during the partition; neither may reappear. */
  #cut(): void {
    const { agenda, members, network } = this.#cluster;
    const parts = wholeBetween(this.#random, 2, 4);
    network.partition(new Map(members.map(({ address }, index) => [address, index % parts])));
    const goes = (member: SimMember | undefined, go: (member: SimMember) => void) => {
      const afterMs = between(this.#random, 0, this.#apartMs);
      agenda.in(afterMs, () => member !== undefined && go(member));
    };
    goes(members.at(-1), (member) => member.crash());
    goes(members.at(-2), (member) => member.leave());
    this.#cluster.run(this.#apartMs);
    network.rejoin();
  }

  /** One of them stays off. */
  #turnOff(): void {
    const { members } = this.#cluster;
    for (const member of members) member.powerOff();
    this.#cluster.run(this.#apartMs);
    for (const member of members.slice(0, -1)) member.start(true);
  }

  /** The seeds start last. */
  #beginWithoutSeeds(): void {
    const { members } = this.#cluster;
    for (const member of members) member.powerOff();
    const [seed, ...others] = members;
    const seeds = seed === undefined ? [] : [seed.address];
    for (const member of others) member.start(false, seeds);
    this.#cluster.run(this.#apartMs);
    seed?.start(false, []);
  }

  #awaitOne(): number | undefined {
    const { agenda } = this.#cluster;
    const startMs = agenda.nowMs;
    while (agenda.nowMs - startMs <= ONE_MS_MAX) {
      this.#look();
      if (this.#fault() === undefined) return agenda.nowMs - startMs;
    }
    this.#breach('they are one again within a minute', this.#fault() ?? '');
    return undefined;
  }

  #watchOne(): void {
    const { agenda } = this.#cluster;
    const endMs = agenda.nowMs + AFTERWARDS_MS;
    while (agenda.nowMs < endMs) {
      this.#look();
      const fault = this.#fault();
      if (fault === undefined) continue;
      this.#breach('they stay one, without those who went', fault);
      return;
    }
  }

  #look(): void {
    this.#cluster.run(LOOK_MS);
    this.#rules.look();
  }

  /** Describes what has not converged yet. */
  #fault(): string | undefined {
    const cluster = this.#cluster;
    const world = { cluster, standing: standingOf(cluster), told: new Map(), liarId: undefined };
    for (const { broken } of REST_RULES) {
      const fault = broken(world);
      if (fault !== undefined) return this.#named(fault);
    }
    return undefined;
  }

  #named(text: string): string {
    return this.#cluster.members.reduce((all, one) => all.replaceAll(one.id, nameOf(one)), text);
  }

  #breach(rule: string, detail: string): void {
    this.#rules.breaches.push({ rule, atMs: this.#cluster.agenda.nowMs, detail });
  }
}

/** Failure details for debugging. */
export function splitFailure({ apartMs, breaches, hash, kind, seed }: SplitStory): string {
  const lines = breaches
    .slice(0, 5)
    .map(
      ({ rule, atMs, detail }) => `  ${(atMs / 1_000).toFixed(3)} s: not so: ${rule}: ${detail}`,
    );
  const head = `seed ${seed}: ${kind} for ${(apartMs / 1_000).toFixed(3)} s, trace ${hash}`;
  return [head, ...lines].join('\n');
}
