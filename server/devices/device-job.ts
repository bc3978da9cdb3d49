import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import type { Claim } from '@/server/platform/jobs/claims';
import type { ScheduledDevice } from './device-store';
import { FAILURES_TO_CONFIRM } from './poll-recorder';

export interface DeviceJobDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly claim: Pick<Claim, 'isHeld'>;
  list(): Promise<readonly ScheduledDevice[]>;
  /** Polls a device and records the result, unless the signal aborts. */
  poll(device: ScheduledDevice, signal: AbortSignal): Promise<void>;
}

interface LastPoll {
  readonly startedMs: number;
  readonly revision: number;
  /** Alerting waits for its next result. */
  isAwaited?: boolean;
}

const ROUND_MS = 2_000;
const IDLE_MS = 10_000;
const RETRY_MS = 15_000;
/**
 * Failing devices wait for timeouts, so they have their own places. An agent accepts 16 requests,
 * and monitors use three.
 */
const PARALLEL = { healthy: 8, failing: 4 } as const;

/** Polls each device at its interval, on the server that holds the claim. */
export class DeviceJob {
  readonly #deps: DeviceJobDeps;
  readonly #job: Job;
  readonly #last = new Map<string, LastPoll>();
  readonly #running = new Map<string, { lane: keyof typeof PARALLEL; done: Promise<void> }>();
  /** Due devices, longest overdue first. */
  #waiting: ScheduledDevice[] = [];

  constructor(deps: DeviceJobDeps) {
    this.#deps = deps;
    this.#job = new Job({
      clock: deps.clock,
      claim: deps.claim,
      pauseMs: IDLE_MS,
      run: async () => this.#schedule(await deps.list()),
      onStandby: () => this.#schedule([]),
      onError: (reason) => deps.log.warn('failed to list devices', { reason }),
    });
  }

  /** Starts the polls that are due. Never rejects. */
  wake(): Promise<void> {
    return this.#job.wake();
  }

  /** Polls these devices again soon, whatever their interval. Other IDs are ignored. */
  expedite(nodeIds: readonly string[]): void {
    for (const nodeId of nodeIds) {
      const last = this.#last.get(nodeId);
      if (last !== undefined) last.isAwaited = true;
    }
  }

  async stop(): Promise<void> {
    await this.#job.stop();
    await Promise.all([...this.#running.values()].map(({ done }) => done));
  }

  /** @returns the time until the next round */
  #schedule(devices: readonly ScheduledDevice[]): number {
    const ids = new Set(devices.map(({ nodeId }) => nodeId));
    for (const nodeId of this.#last.keys()) if (!ids.has(nodeId)) this.#last.delete(nodeId);
    const nowMs = this.#deps.clock.nowMs();
    this.#waiting = devices
      .filter((device) => !this.#running.has(device.nodeId) && this.#dueMs(device) <= nowMs)
      .sort((a, b) => this.#dueMs(a) - this.#dueMs(b));
    this.#fill();
    return devices.length === 0 ? IDLE_MS : ROUND_MS;
  }

  #dueMs({ nodeId, revision, failures, settings }: ScheduledDevice): number {
    const last = this.#last.get(nodeId);
    if (last?.revision !== revision) return Number.MIN_SAFE_INTEGER;
    const isUrgent = last.isAwaited || (failures > 0 && failures < FAILURES_TO_CONFIRM);
    const waitMs = Math.min(settings.intervalSeconds * 1_000, isUrgent ? RETRY_MS : Infinity);
    return last.startedMs + waitMs - ROUND_MS / 2;
  }

  #fill(): void {
    this.#waiting = this.#waiting.filter((device) => !this.#start(device));
  }

  /** @returns false if it has to wait */
  #start(device: ScheduledDevice): boolean {
    const { clock, log } = this.#deps;
    const { nodeId, revision, failures } = device;
    const { signal } = this.#job;
    const lane = failures === 0 ? 'healthy' : 'failing';
    const busy = [...this.#running.values()].filter((one) => one.lane === lane).length;
    if (signal.aborted || busy >= PARALLEL[lane]) return false;
    this.#last.set(nodeId, { startedMs: clock.nowMs(), revision });
    const done = this.#deps
      .poll(device, signal)
      .catch((error: unknown) => {
        if (!signal.aborted)
          log.warn('failed to record a poll', { nodeId, reason: messageOf(error) });
      })
      .finally(() => {
        this.#running.delete(nodeId);
        this.#fill();
      });
    this.#running.set(nodeId, { lane, done });
    return true;
  }
}
