import { setTimeout as sleep } from 'node:timers/promises';
import type { ServerLink } from '@/agent/uplink/server-link';
import { systemClock } from '@/common/node/system-clock';
import type { Announcement, Report } from '@/common/protocol/report';
import { type FleetServer, SimulatedLink } from './simulated-link';

const RETRY_MS = 1_000;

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

/** A simulated agent. Unacknowledged reports are buffered and resent. */
export class SimulatedAgent {
  acknowledgedFrames = 0;
  /** The time of its first report. */
  startMs = 0;
  isConnected = false;
  readonly link: SimulatedLink;
  readonly #waiting: Report[] = [];
  readonly #onAcknowledged: (tookMs: number) => void;
  #isSending = false;

  /** @param onAcknowledged receives the time from report creation to acknowledgement */
  constructor(number: number, onAcknowledged: (tookMs: number) => void) {
    this.#onAcknowledged = onAcknowledged;
    this.link = new SimulatedLink(`fleet-${String(number).padStart(5, '0')}`);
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
      if (answer.kind === 'taken') {
        this.#waiting.shift();
        this.acknowledgedFrames += next.frames.length;
        this.#onAcknowledged(systemClock.wallMs() - next.atMs);
      } else await sleep(RETRY_MS);
    }
    this.#isSending = false;
  }
}
