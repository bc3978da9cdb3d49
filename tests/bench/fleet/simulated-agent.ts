import { setTimeout as sleep } from 'node:timers/promises';
import type { ServerLink } from '@/agent/uplink/server-link';
import { HOUR_MS } from '@/common/metrics/series/roll-up';
import { systemClock } from '@/common/node/system-clock';
import { REPORT_LIMITS, type Report } from '@/common/protocol/report';
import { packFrame } from '@/common/protocol/sample-frame';
import { fleetValue, REPORT_EVERY_MS, SERIES_PER_AGENT, seriesOf } from './fleet-values';
import { type FleetServer, SimulatedLink } from './simulated-link';

const SLOTS = Array.from({ length: SERIES_PER_AGENT }, (_, slot) => slot);
const RETRY_MS = 1_000;

/**
 * Subscribes and responds like a real agent, since the server tracks and wakes each subscription.
 */
function subscribe(link: ServerLink): void {
  const ignore = () => undefined;
  const self = { mayRelay: true, addresses: [] };
  link.desired(ignore);
  link.requests(ignore);
  link.enforcement(ignore);
  link.alerts(ignore);
  link.zones(self, () => void link.confirmZones({ held: [], self }).catch(ignore));
  link.packs(() => void link.reportAppliedPacks({ scopes: [] }).catch(ignore));
}

/** A simulated agent. Unacknowledged reports are buffered and resent. */
export class SimulatedAgent {
  /** Timestamps of acknowledged samples. */
  readonly acknowledgedMs: number[] = [];
  isConnected = false;
  readonly link: SimulatedLink;
  readonly #number: number;
  readonly #waiting: Report[] = [];
  readonly #onAcknowledged: (tookMs: number) => void;
  #isSending = false;

  /** @param onAcknowledged receives the time from report creation to acknowledgement */
  constructor(number: number, onAcknowledged: (tookMs: number) => void) {
    this.#number = number;
    this.#onAcknowledged = onAcknowledged;
    this.link = new SimulatedLink(`fleet-${String(number).padStart(5, '0')}`);
  }

  get waiting(): number {
    return this.#waiting.length;
  }

  /** Stays connected for as long as the process lives. */
  async connect(server: FleetServer, onTrouble: (reason: string) => void): Promise<never> {
    const series = SLOTS.map((slot) => ({ slot, ...seriesOf(slot) }));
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

  /**
   * Closes a report with a sample of every series.
   * @param withPast also backfill the current hour
   */
  report(withPast: boolean): void {
    const nowMs = Math.round(systemClock.wallMs());
    const past = withPast ? Math.floor((nowMs % HOUR_MS) / REPORT_EVERY_MS) : 0;
    const frames = Array.from({ length: past + 1 }, (_, place) => {
      const atMs = nowMs - (past - place) * REPORT_EVERY_MS;
      const values = SLOTS.map((slot) => fleetValue(this.#number, slot, atMs));
      return packFrame(atMs, SLOTS, values);
    });
    while (frames.length > 0) {
      this.#waiting.push(this.link.reportOf(frames.splice(0, REPORT_LIMITS.frames), nowMs));
    }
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
        this.acknowledgedMs.push(...next.frames.map(({ atMs }) => atMs));
        this.#onAcknowledged(systemClock.wallMs() - next.atMs);
      } else await sleep(RETRY_MS);
    }
    this.#isSending = false;
  }
}
