import type { Gossip } from '@/agent/cluster/gossip/gossip';
import { electRelays } from '@/agent/cluster/gossip/relay-election';
import type { Clock } from '@/common/base/clock';
import { DEFAULT_ZONE } from '@/common/fleet/member';
import { ZoneTree } from '@/common/fleet/zone-tree';

/** The zones and their initial members. */
export interface SimZones {
  readonly tree: ZoneTree;
  /** Whether members elect relays to communicate with other zones. */
  readonly isStacked: boolean;
  zoneOf(member: number): string;
}

export const ONE_ZONE: SimZones = {
  tree: new ZoneTree([{ name: DEFAULT_ZONE, parent: null }]),
  isStacked: false,
  zoneOf: () => DEFAULT_ZONE,
};

const ELECT_AFTER_MS = 5_000;
const TELL_AFTER_MS = 1_000;

/** Like an agent, re-evaluates the relay election with a delay after the member list changes. */
export function followElection(
  gossip: Gossip,
  clock: Clock,
  elected: (isElected: boolean) => void,
): void {
  let isElected = false;
  let isDue = true;
  const look = () => {
    isDue = false;
    const { id, zone } = gossip.self.metadata;
    const members = gossip.members().filter(({ metadata }) => metadata.zone === zone);
    const isNow = electRelays(members).includes(id);
    if (isNow !== isElected) elected(isNow);
    isElected = isNow;
  };
  clock.after(ELECT_AFTER_MS, look);
  gossip.onChange(() => {
    if (isDue) return;
    isDue = true;
    clock.after(TELL_AFTER_MS, look);
  });
}
