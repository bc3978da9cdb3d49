import { setTimeout as sleep } from 'node:timers/promises';
import type { ServerLink } from '@/agent/uplink/server-link';
import { systemClock } from '@/common/node/system-clock';
import type { Announcement, Report } from '@/common/protocol/report';
import { type FleetServer, SimulatedLink } from './simulated-link';

const RETRY_MS = 1_000;
/** After joining, an agent's slower collectors and rules still report for the first time. */
const SETTLE_MS = 15_000;

/**
 * Subscribes and responds like a real agent, since the server tracks and wakes each subscription.
 */
function subscribe(link: ServerLink): void {
  const ignore = () => undefined;
  const self = { mayRelay: false, addresses: [], isLone: true };
  link.desired(ignore);
  link.requests(ignore);
  link.enforcement(ignore);
  link.alerts(ignore);
  link.zones(self, () => void link.confirmZones({ held: [], self }).catch(ignore));
  link.packs(() => void link.reportAppliedPacks({ scopes: [] }).catch(ignore));
}

/** Receives the time from creation to acknowledgement, and whether the agent had joined and settled. */
type OnAcknowledged = (tookMs: number, isRoutine: boolean) => void;

/** A simulated agent. Unacknowledged reports are buffered and resent. */
export class SimulatedAgent {
  acknowledgedFrames = 0;
  /** The time of its first report. */
  startMs = 0;
  isConnected = false;
  readonly link: SimulatedLink;
  readonly #waiting: Report[] = [];
  readonly #firstReports: number;
  readonly #onAcknowledged: OnAcknowledged;
  #joinedMs = Number.POSITIVE_INFINITY;
  #isSending = false;

  /** @param firstReports the number of reports after which it has joined */
  constructor(number: number, firstReports: number, onAcknowledged: OnAcknowledged) {
    this.#firstReports = firstReports;
    this.#onAcknowledged = onAcknowledged;
    this.link = new SimulatedLink(`fleet-${String(number).padStart(5, '0')}`);
  }

  get hasJoined(): boolean {
    return Number.isFinite(this.#joinedMs);
  }

  get waiting(): number {
    return this.#waiting.length;
  }

  /** Stays connected for as long as the process lives. */
  async connect(
    server: FleetServer,
    series: Announcement['series'],
    onTrouble: (reason: string) => void,
  ): Promise<never> {
    for (;;) {
      try {
        const connection = await this.link.open(server);
        subscribe(connection);
        await connection.announce({ epoch: this.link.epoch, series });
        this.isConnected = true;
        void this.#send();
        onTrouble((await connection.ended).message);
      } catch (error) {
        onTrouble(String(error));
      }
      this.isConnected = false;
      await sleep(RETRY_MS * (1 + Math.random()));
    }
  }

  report(recorded: Report): void {
    const { epoch, sequence } = this.link.reportOf([], recorded.atMs);
    this.#waiting.push({ ...recorded, epoch, sequence });
    void this.#send();
  }

  async #send(): Promise<void> {
    if (this.#isSending) return;
    this.#isSending = true;
    while (this.isConnected) {
      const [next] = this.#waiting;
      if (next === undefined) break;
      const answer = await this.link.send(next).catch(() => undefined);
      if (answer === undefined) break;
      if (answer.kind === 'refused') throw new Error(`a report was refused: ${answer.reason}`);
      if (answer.kind === 'taken') this.#acknowledge(next);
      else await sleep(RETRY_MS);
    }
    this.#isSending = false;
  }

  #acknowledge({ frames, sequence, atMs }: Report): void {
    const nowMs = systemClock.wallMs();
    this.#waiting.shift();
    this.acknowledgedFrames += frames.length;
    if (sequence === this.#firstReports) this.#joinedMs = nowMs;
    this.#onAcknowledged(nowMs - atMs, atMs > this.#joinedMs + SETTLE_MS);
  }
}
