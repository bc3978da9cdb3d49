import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { chooseSeed } from './choose-seed';
import type { Membership } from './gossip/membership';
import type { ClusterTransport } from './wire';

export interface NeighbourSearchDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly zone: string;
  readonly wire: Pick<ClusterTransport, 'detect'>;
  readonly gossip: Pick<Membership, 'members' | 'join'>;
}

const LISTEN_MS = 3_000;
const AGAIN_MS = 10_000;

/** Searches the local network for a member to join while this agent is isolated. */
export class NeighbourSearch {
  readonly #deps: NeighbourSearchDeps;
  #cancel: Cancel | undefined;
  #isStopped = false;

  constructor(deps: NeighbourSearchDeps) {
    this.#deps = deps;
  }

  start(): void {
    void this.#search();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel?.();
  }

  async #search(): Promise<void> {
    const { clock, log } = this.#deps;
    if (this.#isAlone()) {
      await this.#joinBest().catch((error) => {
        log.warn('agent discovery failed', { reason: messageOf(error) });
      });
    }
    if (this.#isStopped) return;
    this.#cancel = clock.after(AGAIN_MS, () => void this.#search());
  }

  #isAlone(): boolean {
    return this.#deps.gossip.members().filter(({ state }) => state === 'alive').length <= 1;
  }

  async #joinBest(): Promise<void> {
    const { wire, gossip, zone, log } = this.#deps;
    const seed = chooseSeed(await wire.detect(LISTEN_MS), zone);
    if (seed === undefined || this.#isStopped) return;
    log.info('discovered an agent on the network', { name: seed.name, address: seed.address });
    gossip.join(seed.address, (answer) => {
      if (answer.is === 'failed')
        log.warn('failed to join a discovered agent', { reason: answer.reason });
    });
  }
}
