import type { MemberView } from '@/common/fleet/member';
import type { GossipHost } from '../../lab/support/gossip-hosts';

/** The zone hierarchy: two siblings, their parent and its parent. */
export const STACK = {
  world: { hosts: 3, above: [], below: ['europe', 'paris', 'lyon'] },
  europe: { hosts: 3, above: ['world'], below: ['paris', 'lyon'] },
  paris: { hosts: 3, above: ['europe', 'world'], below: [] },
  lyon: { hosts: 2, above: ['europe', 'world'], below: [] },
} as const;

export type StackedZone = keyof typeof STACK;

export const STACKED_ZONES = Object.keys(STACK) as StackedZone[];

/** Agent names such as `paris-1`, top zones first. */
export const STACKED_NAMES = STACKED_ZONES.flatMap((zone) =>
  Array.from({ length: STACK[zone].hosts }, (_, index) => `${zone}-${index + 1}`),
);

export function zoneOf(name: string): StackedZone {
  const zone = STACKED_ZONES.find((each) => name.startsWith(`${each}-`));
  if (zone === undefined) throw new RangeError(`${name} is in no zone`);
  return zone;
}

/** Checks agents in nested zones against the zone guarantees. */
export class StackedZones {
  readonly hosts: readonly GossipHost[];
  readonly #gone = new Set<string>();

  /** @param hosts named as in `STACKED_NAMES` */
  constructor(hosts: readonly GossipHost[]) {
    this.hosts = hosts;
  }

  /** @throws {RangeError} for an unknown host */
  host(name: string): GossipHost {
    const host = this.hosts.find((each) => each.name === name);
    if (host === undefined) throw new RangeError(`there is no host ${name}`);
    return host;
  }

  /** The running hosts of a zone. */
  of(zone: StackedZone): readonly GossipHost[] {
    return this.hosts.filter(({ name }) => zoneOf(name) === zone && !this.#gone.has(name));
  }

  async kill(name: string): Promise<void> {
    this.#gone.add(name);
    await this.host(name).kill('SIGKILL');
  }

  async startAgain(name: string, ...words: string[]): Promise<void> {
    await this.host(name).start(...words);
    this.#gone.delete(name);
  }

  /** The relays of a zone, as seen by a running member. */
  async relays(zone: StackedZone): Promise<string[]> {
    const [host] = this.of(zone);
    const members = (await host?.client.members()) ?? [];
    const relays = members.filter((member) => isThere(member) && member.metadata.isRelay);
    return namesOf(relays.filter(({ metadata }) => metadata.zone === zone));
  }

  /** Each agent's incarnation, from its own member metadata. */
  incarnations(): Promise<(number | undefined)[]> {
    return Promise.all(
      this.hosts.map(async ({ client, name }) => {
        const members = await client.members();
        return members.find(({ metadata }) => metadata.name === name)?.metadata.incarnation;
      }),
    );
  }

  /** Describes violations of the visibility rules; empty if there are none. */
  async faults(): Promise<string[]> {
    const relays = new Map<StackedZone, readonly string[]>();
    const zones = new Set(this.hosts.map(({ name }) => zoneOf(name)));
    for (const zone of zones) relays.set(zone, await this.relays(zone));
    const few = [...relays].filter(([, names]) => names.length !== 2);
    const faults = few.map(([zone, names]) => `${zone} has the relays ${names.join()}`);
    for (const zone of zones) {
      const whole = [zone, ...STACK[zone].below].flatMap((each) => this.of(each));
      const above = STACK[zone].above.flatMap((each) => relays.get(each) ?? []);
      const due = [...whole.map(({ name }) => name), ...above];
      for (const host of this.of(zone)) faults.push(...faultsOf(host, due, await seenBy(host)));
    }
    return faults;
  }
}

function faultsOf({ name }: GossipHost, due: readonly string[], seen: readonly string[]): string[] {
  const lacked = due.filter((each) => !seen.includes(each));
  const unduly = seen.filter((each) => !due.includes(each));
  return [
    ...lacked.map((each) => `${name} does not see ${each}`),
    ...unduly.map((each) => `${name} sees ${each}`),
  ];
}

async function seenBy({ client }: GossipHost): Promise<string[]> {
  return namesOf((await client.members()).filter(isThere));
}

function isThere({ state }: MemberView): boolean {
  return state === 'alive' || state === 'suspect';
}

function namesOf(members: readonly MemberView[]): string[] {
  return members.map(({ metadata }) => metadata.name).sort();
}
