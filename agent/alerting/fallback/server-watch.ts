import type { UplinkStatus } from '@/agent/uplink/uplink-status';
import type { Clock } from '@/common/base/clock';
import type { NotifierState } from '@/common/fleet/member';

export interface ServerWatchDeps {
  readonly clock: Clock;
  readonly uplink: { status(): Pick<UplinkStatus, 'serverUrl' | 'state'> };
  /** Time without a response before the server is considered offline. */
  readonly afterMs: number;
}

/** Tracks whether the server is reachable by any route. */
export class ServerWatch {
  readonly #deps: ServerWatchDeps;
  readonly #startedMs: number;
  #servedMs: number | undefined;

  constructor(deps: ServerWatchDeps) {
    this.#deps = deps;
    this.#startedMs = deps.clock.nowMs();
  }

  look(): void {
    const { clock, uplink } = this.#deps;
    if (uplink.status().state === 'connected') this.#servedMs = clock.nowMs();
  }

  get hasServer(): boolean {
    return this.#deps.uplink.status().serverUrl !== null;
  }

  /** The server has been unreachable for long enough, or none is configured. */
  get isAlone(): boolean {
    const { clock, afterMs } = this.#deps;
    return !this.hasServer || clock.nowMs() - (this.#servedMs ?? this.#startedMs) >= afterMs;
  }

  /** The state to advertise. An agent that has just started advertises none. */
  notifierState(canNotify: boolean): NotifierState {
    if (!canNotify) return 'none';
    if (this.isAlone) return 'alone';
    return this.#servedMs === undefined ? 'none' : 'served';
  }
}
