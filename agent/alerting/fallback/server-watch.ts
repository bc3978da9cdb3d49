import type { Rejection, UplinkStatus } from '@/agent/uplink/uplink-status';
import type { Clock } from '@/common/base/clock';
import type { NotifierState } from '@/common/fleet/member';
import { RECONNECT_MS_MAX } from '@/common/fleet/node';
import { REJECTION_CODES } from '@/common/protocol/rejection';
import { REVOKED } from '@/common/protocol/revocation';

export interface ServerWatchDeps {
  readonly clock: Clock;
  readonly uplink: { status(): Pick<UplinkStatus, 'serverUrl' | 'state' | 'reason' | 'rejection'> };
  /** Time without an accepted report before the server is considered offline. */
  readonly afterMs: number;
}

/** A minute for a restart, plus the longest pause before the agent reconnects. */
const OUTAGE_AFTER_MS = 60_000 + RECONNECT_MS_MAX;

/** Tracks whether the server accepts reports, by any route. */
export class ServerWatch {
  readonly #deps: ServerWatchDeps;
  readonly #startedMs: number;
  #servedMs: number | undefined;
  /** When the server last gave a rejection for which it has its own alert. */
  #alertedMs = Number.NEGATIVE_INFINITY;
  #isRevoked = false;
  #rejection: Rejection | undefined;

  constructor(deps: ServerWatchDeps) {
    this.#deps = deps;
    this.#startedMs = deps.clock.nowMs();
  }

  look(): void {
    const { clock, uplink } = this.#deps;
    const { state, reason, rejection } = uplink.status();
    this.#rejection = rejection?.hasResponded ? rejection : undefined;
    if (this.isQuarantined || rejection?.code === REJECTION_CODES.serverFailure)
      this.#alertedMs = clock.nowMs();
    if (rejection?.code === REJECTION_CODES.replaced) this.#isRevoked = true;
    if (state === 'refused' && reason.startsWith(REVOKED)) this.#isRevoked = true;
    if (state !== 'connected' || rejection !== undefined) return;
    this.#servedMs = clock.nowMs();
    this.#isRevoked = false;
  }

  /** Other rejections do not count: a restored server may merely have forgotten this node. */
  get isRevoked(): boolean {
    return this.#isRevoked;
  }

  /** Set while a running server rejects all reports. */
  get rejection(): Rejection | undefined {
    return this.#rejection;
  }

  get isQuarantined(): boolean {
    return this.#rejection?.code === REJECTION_CODES.quarantined;
  }

  get hasServer(): boolean {
    return this.#deps.uplink.status().serverUrl !== null;
  }

  /** The server has been unreachable for long enough, or none is configured. */
  get isAlone(): boolean {
    const { clock, afterMs } = this.#deps;
    return !this.hasServer || clock.nowMs() - (this.#servedMs ?? this.#startedMs) >= afterMs;
  }

  /** When the outage began; undefined until a restarted server would have been reached again. */
  get outageSinceMs(): number | undefined {
    const { clock } = this.#deps;
    const offlineMs = clock.nowMs() - Math.max(this.#servedMs ?? this.#startedMs, this.#alertedMs);
    return offlineMs < OUTAGE_AFTER_MS ? undefined : Math.round(clock.wallMs() - offlineMs);
  }

  /** The state to advertise. An agent that has just started advertises none. */
  notifierState(canNotify: boolean): NotifierState {
    if (!canNotify) return 'none';
    if (this.isAlone) return 'alone';
    return this.#servedMs === undefined ? 'none' : 'served';
  }
}
