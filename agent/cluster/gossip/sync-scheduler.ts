import type { Cancel } from '@/common/base/clock';
import type { Exchange, ExchangeOutcome } from './exchange';
import type { GossipDeps } from './gossip-deps';
import type { LocalMember } from './local-member';
import type { Member } from './member';
import type { Roster } from './roster';

/** Addresses that an isolated member contacts at once. */
const ASKED_MAX = 5;
/** Addresses that a connected member contacts at once. One response is enough. */
const REMOTE_MEMBERS_MAX = 3;
/** Above this zone size, push-pull runs less often. */
const SMALL_ZONE = 128;
/**
 * Partners tried in turn until one responds, because a missed death is not detected before that.
 */
const PARTNERS_MAX = 3;
const SOON_MS_MIN = 200;
const SOON_MS_MAX = 5_000;
const SOON_MS_A_MEMBER = 10;

interface RendezvousParts {
  readonly own: LocalMember;
  readonly roster: Roster;
  readonly exchange: Exchange;
}

/**
 * Schedules push-pull: periodically with a random member, promptly with a returning one, and with
 * seeds and remembered members while isolated.
 */
export class SyncScheduler {
  readonly #deps: GossipDeps;
  readonly #parts: RendezvousParts;
  /** The addresses with which a join has exchanged the member list. */
  readonly joined = new Set<string>();
  #seeds: readonly string[] = [];
  #backoffMs: number;
  #cancelUsual: Cancel = () => {};
  #cancelSeeds: Cancel = () => {};
  #cancelSoon: Cancel | null = null;
  #isRunning = false;

  constructor(deps: GossipDeps, parts: RendezvousParts) {
    this.#deps = deps;
    this.#parts = parts;
    this.#backoffMs = deps.config.rejoinIntervalMsMin;
  }

  start(): void {
    this.#isRunning = true;
    this.#awaitUsual();
    this.#seek();
  }

  stop(): void {
    this.#isRunning = false;
    this.#cancelUsual();
    this.#cancelSeeds();
    this.#cancelSoon?.();
  }

  setSeeds(addresses: readonly string[]): void {
    this.#seeds = addresses.filter(
      (address) => !this.#parts.own.metadata.addresses.includes(address),
    );
    this.#backoffMs = this.#deps.config.rejoinIntervalMsMin;
    if (this.#isRunning) this.#seek();
  }

  join(address: string, done: (outcome: ExchangeOutcome) => void): void {
    this.#parts.exchange.begin(address, this.#isAlone, (outcome) => {
      if (outcome.is === 'done') this.joined.add(address);
      done(outcome);
    });
  }

  /**
   * Schedules one push-pull with this address. The delay grows with zone size, since other members
   * do the same.
   */
  soon(address: string): void {
    if (this.#cancelSoon !== null || !this.#isRunning) return;
    const { clock, random } = this.#deps;
    const zoneMs = SOON_MS_MIN + SOON_MS_A_MEMBER * this.#parts.roster.presentCount;
    const delayMs = random.next() * Math.min(SOON_MS_MAX, zoneMs);
    this.#cancelSoon = clock.after(delayMs, () => {
      this.#parts.exchange.begin(address, this.#isAlone, () => {});
      // Rate-limited, however often it is triggered.
      this.#cancelSoon = clock.after(SOON_MS_MIN, () => {
        this.#cancelSoon = null;
      });
    });
  }

  get #isAlone(): boolean {
    return this.#parts.roster.presentCount === 1;
  }

  #awaitUsual(): void {
    const { clock, config, random } = this.#deps;
    const scale = 1 + Math.max(0, Math.log2(this.#parts.roster.presentCount / SMALL_ZONE));
    const delayMs = config.exchangeIntervalMs * scale * (0.75 + random.next() / 2);
    this.#cancelUsual = clock.after(delayMs, () => {
      this.#compareWith(this.#parts.roster.pick(PARTNERS_MAX, random));
      this.#awaitUsual();
    });
  }

  #compareWith([member, ...others]: readonly Member[]): void {
    if (member === undefined || !this.#isRunning) return;
    this.#parts.exchange.begin(member.address, false, ({ is }) => {
      if (is === 'failed') this.#compareWith(others);
    });
  }

  /** Contacts several addresses while isolated, or else some unknown ones to heal partitions. */
  #seek(): void {
    this.#cancelSeeds();
    const { clock, config, random } = this.#deps;
    const isAlone = this.#isAlone;
    for (const address of isAlone ? this.#refuges() : this.#remoteMembers()) {
      this.join(address, () => {});
    }
    const delayMs = isAlone ? this.#backoffMs : config.rejoinIntervalMsMax;
    if (isAlone) this.#backoffMs = Math.min(2 * this.#backoffMs, config.rejoinIntervalMsMax);
    else this.#backoffMs = config.rejoinIntervalMsMin;
    const jitteredMs = delayMs * (0.75 + random.next() / 2);
    this.#cancelSeeds = clock.after(jitteredMs, () => this.#seek());
  }

  #refuges(): string[] {
    const { random } = this.#deps;
    const { roster } = this.#parts;
    const dead = Array.from({ length: ASKED_MAX }, () => roster.pickDead(random));
    const known = dead.filter((member): member is Member => member !== undefined);
    const addresses = [
      ...this.#shuffledSeeds().slice(0, ASKED_MAX),
      ...known.map((one) => one.address),
    ];
    return [...new Set(addresses)];
  }

  #remoteMembers(): string[] {
    if (this.#seeds.length === 0) return [];
    const held = new Set<string>();
    for (const member of this.#parts.roster.all()) {
      if (member.state === 'alive')
        for (const one of member.broadcast.metadata.addresses) held.add(one);
    }
    return this.#shuffledSeeds()
      .filter((address) => !held.has(address))
      .slice(0, REMOTE_MEMBERS_MAX);
  }

  #shuffledSeeds(): string[] {
    const { random } = this.#deps;
    const keyed = this.#seeds.map((address) => ({ address, key: random.next() }));
    return keyed.sort((a, b) => a.key - b.key).map(({ address }) => address);
  }
}
