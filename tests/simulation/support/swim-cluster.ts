import type { MetadataBroadcast } from '@/agent/cluster/gossip/broadcast';
import type { MetadataFacts } from '@/agent/cluster/gossip/gossip-deps';
import { createMetadata } from '@/agent/cluster/gossip/metadata';
import { DEFAULT_ZONE } from '@/common/fleet/member';
import { Agenda } from './agenda';
import { chance } from './chance';
import { MachineTime, SimClock } from './sim-clock';
import { SimKey } from './sim-keys';
import { SimNetwork } from './sim-network';
import { SwimMember } from './swim-member';
import { Trace } from './trace';

const UNSIGNED = new Uint8Array(64);

interface SwimMachine {
  readonly id: string;
  stand(): void;
  holdMail(): void;
  goOn(): void;
}

/** @param by the ID of the member that reached the verdict */
export type OnVerdict = (by: string, change: 'suspected' | 'died', id: string) => void;

/** A converged plain SWIM cluster on the same simulated time, randomness and network as ours. */
export class SwimCluster {
  readonly agenda = new Agenda();
  readonly trace = new Trace();
  readonly network: SimNetwork;
  readonly members: readonly SwimMachine[];

  constructor(seed: number, count: number, onVerdict: OnVerdict) {
    this.network = new SimNetwork(this.agenda, chance(seed, 'network'), this.trace);
    const cards = Array.from({ length: count }, (_, index) => cardOf(seed, index));
    this.members = cards.map((own, index) => {
      const { addresses, id } = own.metadata;
      const clock = new SimClock(new MachineTime(this.agenda, 1));
      const port = this.network.port(addresses[0] ?? '');
      const member = new SwimMember({
        own,
        others: cards.filter((metadata) => metadata !== own),
        clock,
        random: chance(seed, `member ${index}`),
        transport: this.network.transport(port, { seal: '', clock, zones: [DEFAULT_ZONE] }),
        onVerdict: (change, subject) => onVerdict(id, change, subject),
      });
      member.start();
      return {
        id,
        stand: () => clock.stop(),
        holdMail: () => clock.holdMail(),
        goOn: () => clock.goOn(),
      };
    });
  }
}

function cardOf(seed: number, index: number): MetadataBroadcast {
  const { id, lineage } = new SimKey(seed, index);
  const facts: MetadataFacts = {
    name: `node-${index}`,
    hostname: `node-${index}.example.net`,
    addresses: [`10.0.${index >> 8}.${index & 255}:6768`],
    zone: DEFAULT_ZONE,
    groups: ['linux', 'x86_64'],
    roles: [],
    isRelay: false,
    canRelay: false,
    reachesServer: false,
    teller: 'none',
    checks: { ok: 9, warning: 0, critical: 0, unknown: 0, pending: 0, stale: 0 },
    agentVersion: '0.1.0',
  };
  return { kind: 'alive', metadata: createMetadata(facts, id, 0, 1), lineage, signature: UNSIGNED };
}
