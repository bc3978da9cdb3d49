import type { Cancel, Clock } from '@/common/base/clock';
import type { SuspectBroadcast } from './broadcast';
import type { GossipConfig } from './config';

/** Maximum suspicions kept as evidence. */
const SUSPICIONS_MAX = 8;

/**
 * A refused connection halves the timeout, because it almost certainly means that the agent is
 * down.
 */
const REFUSED_SHARE = 0.5;

/**
 * The local suspicion of one member. The timeout shrinks from its maximum to its minimum as
 * confirmations arrive (Lifeguard §IV-B), so no single member can cause a quick death.
 */
export class Suspicion {
  /** Oldest first, one per suspecting member. */
  readonly reports: SuspectBroadcast[] = [];
  readonly sinceMs: number;
  /**
   * Peers stop suspecting a member once it is dead, so a late observer gets no confirmation. A
   * peer's unsigned list counts as a second suspicion, but never a third.
   */
  isDeadElsewhere = false;
  readonly #clock: Clock;
  readonly #config: GossipConfig;
  readonly #presentCount: number;
  #cancel: Cancel = () => {};
  #isOver = false;

  /** @param presentCount the zone's members, including this one and the suspect */
  constructor(clock: Clock, config: GossipConfig, presentCount: number) {
    this.#clock = clock;
    this.#config = config;
    this.#presentCount = presentCount;
    this.sinceMs = clock.nowMs();
  }

  get isFull(): boolean {
    return this.reports.length >= SUSPICIONS_MAX;
  }

  /** The timeout is at its minimum, so further confirmations need no rebroadcast. */
  get isConfirmed(): boolean {
    return this.reports.length > this.#confirmationsWanted;
  }

  hasReporter(id: string): boolean {
    return this.reports.some(({ report }) => report.accuser === id);
  }

  add(broadcast: SuspectBroadcast): void {
    this.reports.push(broadcast);
  }

  /** The monotonic deadline. */
  get dueMs(): number {
    return this.sinceMs + this.#timeoutMs();
  }

  /**
   * Schedules the verdict for `dueMs`.
   * @param arm starts a timer, such as `lagAwareTimer`
   */
  await(arm: (delayMs: number) => Cancel): void {
    this.#cancel();
    this.#cancel = arm(Math.max(0, this.dueMs - this.#clock.nowMs()));
  }

  end(): void {
    this.#isOver = true;
    this.#cancel();
  }

  /** A verdict was reached, or failure detection has stopped. */
  get isOver(): boolean {
    return this.#isOver;
  }

  get #confirmationsWanted(): number {
    return Math.max(0, Math.min(this.#config.confirmationsExpected, this.#presentCount - 2));
  }

  #timeoutMs(): number {
    const { suspicionFactor, suspicionMaxFactor, probeIntervalMs } = this.#config;
    const scale = Math.max(1, Math.log10(this.#presentCount));
    const minMs = suspicionFactor * scale * probeIntervalMs * this.#share();
    const wanted = this.#confirmationsWanted;
    if (wanted === 0) return minMs;
    const others = Math.max(this.reports.length - 1, this.isDeadElsewhere ? 1 : 0);
    const confirmed = Math.min(wanted, others);
    const progress = Math.log(confirmed + 1) / Math.log(wanted + 1);
    return minMs * (suspicionMaxFactor - (suspicionMaxFactor - 1) * progress);
  }

  #share(): number {
    const isRefused = this.reports.every(({ report }) => report.failure === 'refused');
    return isRefused && this.isConfirmed ? REFUSED_SHARE : 1;
  }
}
