import { verifiedDeployment } from '@/agent/uplink/pushed-packs/verify-deployment';
import type { ServerLink } from '@/agent/uplink/server-link';
import { hashOfText } from '@/common/node/text-hash';
import type { PackPreview } from '@/common/packs/pack-preview';
import { requestEnvelope } from '@/common/protocol/agent-request';
import {
  FILES_REQUESTED_MAX,
  type PackDeployments,
  type SignedPackDeployment,
} from '@/common/protocol/pack-deployments';
import { seriesOf } from '../fleet/fleet-values';
import { type FleetServer, SimulatedLink } from '../fleet/simulated-link';

export interface PackCosts {
  /** Size of the fetched files and signed manifests. */
  bytes: number;
  /** Spent on signatures. */
  verifyMs: number;
  /** Spent on hashes of files. */
  hashMs: number;
  orders: number;
}

const NO_CHANGE: PackPreview = { faults: [], checks: [], rules: [], unknown: [] };

/**
 * A simulated agent that fetches packs without writing them to disk, and answers previews
 * immediately.
 */
export class PackAgent {
  readonly link: SimulatedLink;
  readonly #costs: PackCosts;
  readonly #known = new Set<string>();
  isConnected = false;

  constructor(number: number, costs: PackCosts) {
    this.link = new SimulatedLink(`push-${String(number).padStart(5, '0')}`);
    this.#costs = costs;
  }

  async connect(server: FleetServer): Promise<void> {
    const link = await this.link.open(server);
    await link.announce({ epoch: this.link.epoch, series: [{ slot: 0, ...seriesOf(0) }] });
    link.packs((said) => void this.#take(said as PackDeployments, link, server.serverKey));
    link.requests((asked) => {
      const { id } = requestEnvelope.parse(asked);
      void link.answer({ id, answer: { is: 'json', json: JSON.stringify(NO_CHANGE) } });
    });
    this.isConnected = true;
  }

  async #take({ global }: PackDeployments, link: ServerLink, pin: string): Promise<void> {
    if (global === null) return;
    const order = this.#verified(global, pin);
    const missing = order.files.map(({ sha256 }) => sha256).filter((one) => !this.#known.has(one));
    while (missing.length > 0) {
      const texts = await link.packTexts(missing.slice(0, FILES_REQUESTED_MAX));
      const startedMs = performance.now();
      for (const [at, hash] of missing.splice(0, texts.length).entries()) {
        const text = texts[at] ?? '';
        if (hashOfText(text) !== hash) throw new Error('the server gave another file');
        this.#costs.bytes += Buffer.byteLength(text);
        this.#known.add(hash);
      }
      this.#costs.hashMs += performance.now() - startedMs;
    }
    const taken = { scope: order.scope, revision: order.revision, refused: 0, reason: '' };
    await link.reportAppliedPacks({ scopes: [taken] });
  }

  #verified(signed: SignedPackDeployment, pin: string) {
    const around = {
      pins: [pin],
      scope: 'global',
      nowMs: Date.now(),
      running: undefined,
      isHandedOn: false,
    };
    const startedMs = performance.now();
    const order = verifiedDeployment(signed, around);
    this.#costs.verifyMs += performance.now() - startedMs;
    this.#costs.orders += 1;
    this.#costs.bytes += signed.text.length;
    return order;
  }
}
