import type { Clock } from '@/common/base/clock';
import type { MemberView } from '@/common/fleet/member';
import { RETURN_MS_MAX } from '@/common/fleet/node';

/** A member repeats its problems every minute. */
const REQUEST_LIFETIME_MS = 150_000;

/** The members whose reports the server does not accept, although it serves others in their zone. */
export class LeftOutMembers {
  readonly #clock: Clock;
  readonly #requestedMs = new Map<string, number>();
  #sinceMs: number | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Waits, because the members of a zone lose and regain their server at different times.
   * @param isException this agent has no server, while a peer has
   * @returns whether this agent is left out
   */
  reviewSelf(isException: boolean): boolean {
    const nowMs = this.#clock.nowMs();
    this.#sinceMs = isException ? (this.#sinceMs ?? nowMs) : undefined;
    return nowMs - (this.#sinceMs ?? nowMs) >= RETURN_MS_MAX;
  }

  /** Records whether a peer wants this agent to notify for it. */
  notePeer(id: string, isLeftOut: boolean): void {
    if (isLeftOut) this.#requestedMs.set(id, this.#clock.nowMs());
    else this.#requestedMs.delete(id);
  }

  /** The running peers that want it. */
  peerIds(members: readonly MemberView[]): readonly string[] {
    if (this.#requestedMs.size === 0) return [];
    const oldestMs = this.#clock.nowMs() - REQUEST_LIFETIME_MS;
    return members
      .filter(({ state }) => state === 'alive' || state === 'suspect')
      .map(({ metadata }) => metadata.id)
      .filter((id) => (this.#requestedMs.get(id) ?? oldestMs) > oldestMs);
  }
}
