import type { Clock } from '@/common/base/clock';
import type { Relay, Relays } from './relays';

/** Failed direct connections before a relay is used. */
const DIRECT_TRIES = 3;
/** A failed relay's cooldown, so that other relays and the direct route are tried. */
const REST_MS = 15_000;

/**
 * Selects the route of the next connection: direct while that works, otherwise each relay in turn,
 * with a direct attempt whenever all have failed.
 */
export class Route {
  readonly #clock: Clock;
  readonly #restedMs = new Map<string, number>();
  /** The relays that have failed in this round. A backoff may outlast their cooldown. */
  readonly #triedIds = new Set<string>();
  #relays: Relays | undefined;
  #directFailures = 0;
  #good: string | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get relays(): Relays | undefined {
    return this.#relays;
  }

  setRelays(relays: Relays): void {
    this.#relays = relays;
  }

  /** @returns undefined for the direct route */
  next(): Relay | undefined {
    if (this.#directFailures < DIRECT_TRIES) return undefined;
    const awake = (this.#relays?.list() ?? []).filter(
      ({ id }) => !this.#triedIds.has(id) && !this.#isResting(id),
    );
    return awake.find(({ id }) => id === this.#good) ?? awake[0];
  }

  /** Records that a session opened on this route. */
  reached(relay: Relay | undefined): void {
    this.#triedIds.clear();
    if (relay === undefined) this.directAnswers();
    else this.#good = relay.id;
  }

  /** Records that this route did not respond or was disconnected. */
  failed(relay: Relay | undefined): void {
    if (relay === undefined) {
      this.#directFailures += 1;
      this.#triedIds.clear();
      return;
    }
    this.#good = undefined;
    this.#triedIds.add(relay.id);
    this.#restedMs.set(relay.id, this.#clock.nowMs() + REST_MS);
  }

  /** The server was reached directly. */
  directAnswers(): void {
    this.#directFailures = 0;
    this.#good = undefined;
    this.#triedIds.clear();
    this.#restedMs.clear();
  }

  #isResting(id: string): boolean {
    const untilMs = this.#restedMs.get(id);
    if (untilMs === undefined) return false;
    if (untilMs > this.#clock.nowMs()) return true;
    this.#restedMs.delete(id);
    return false;
  }
}
