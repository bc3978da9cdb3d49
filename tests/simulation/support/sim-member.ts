import { senderIdOf } from '@/agent/cluster/gossip/codec/id-bytes';
import type { GossipConfig } from '@/agent/cluster/gossip/config';
import { Gossip } from '@/agent/cluster/gossip/gossip';
import type { GossipDeps, MemberKeys, MetadataFacts } from '@/agent/cluster/gossip/gossip-deps';
import type { Broadcast } from '@/agent/cluster/gossip/message';
import { createMetadata } from '@/agent/cluster/gossip/metadata';
import type { Keyring } from '@/agent/cluster/transport/keyring';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import type { ClusterEvent, MemberChange, MemberView } from '@/common/fleet/member';
import type { Circle } from './circle';
import { type MachineTime, SimClock } from './sim-clock';
import type { SimDisk } from './sim-disk';
import type { Port, SimNetwork } from './sim-network';
import { followElection, type SimZones } from './sim-zones';
import { WatchedRoster } from './watched-roster';

/** The components of a simulated host. */
export interface Machine {
  readonly index: number;
  readonly key: MemberKeys;
  readonly time: MachineTime;
  readonly disk: SimDisk;
  /** Set if zone keys rotate. Stored on disk, so it survives restarts. */
  readonly keyring: Keyring | undefined;
  readonly port: Port;
  readonly network: SimNetwork;
  readonly config: GossipConfig;
  /** The seed addresses for that zone. */
  seedsOf(zone: string): readonly string[];
  readonly zones: SimZones;
  /** A different sequence for each run. */
  random(run: number): Random;
}

/** Observes events of running members. */
export interface Witness {
  changed(member: SimMember, change: MemberChange): void;
  heard(member: SimMember, event: ClusterEvent): void;
}

/** A host that runs the production gossip code. */
export class SimMember {
  readonly machine: Machine;
  readonly #witness: Witness;
  #run: { readonly gossip: Gossip; readonly clock: SimClock } | undefined;
  #roster: WatchedRoster | undefined;
  #runs = 0;
  #groupsVersion = 0;
  zone: string;
  /** The zone where it last gossiped, which cannot know of a move made while it is off. */
  lastZone: string;
  #isElected = false;
  /** Whether it announced a leave and has not restarted. */
  hasLeft = false;

  constructor(machine: Machine, witness: Witness) {
    this.machine = machine;
    this.#witness = witness;
    this.zone = machine.zones.zoneOf(machine.index);
    this.lastZone = this.zone;
  }

  get id(): string {
    return this.machine.key.id;
  }

  get address(): string {
    return this.machine.port.address;
  }

  /** Defined while it has a process, even a paused one. */
  get gossip(): Gossip | undefined {
    return this.#run?.gossip;
  }

  /** The number of process starts; state need not carry over between them. */
  get runs(): number {
    return this.#runs;
  }

  /** Epoch of its last run, which orders it among members with the same key. */
  get epochMs(): number {
    return this.machine.disk.epochMs;
  }

  get isStill(): boolean {
    return this.#run !== undefined && !this.#run.clock.isRunning;
  }

  /** Its first and only start: it knows every member of the circle and persists none of that. */
  startKnowing(circle: Circle): void {
    this.#start([], { store: null, roster: circle.rosterOf(this.id) });
  }

  start(hasState: boolean, seeds = this.machine.seedsOf(this.zone)): void {
    const { machine } = this;
    if (this.hasLeft) this.crash();
    if (this.#run !== undefined) return;
    if (!hasState) machine.disk.wipe();
    this.#roster = new WatchedRoster(this.zone);
    this.#start(seeds, { store: machine.disk, roster: this.#roster });
  }

  /** @returns its view of itself and of members that changed since the last call */
  takeChanged(): Pick<MemberView, 'metadata' | 'state'>[] {
    const { gossip } = this;
    if (gossip === undefined) return [];
    if (this.#roster === undefined) return [...gossip.members()];
    const others = this.#roster.takeTouched();
    return [
      gossip.self,
      ...others.map(({ broadcast, state }) => ({ metadata: broadcast.metadata, state })),
    ];
  }

  #start(seeds: readonly string[], kept: Pick<GossipDeps, 'store' | 'roster'>): void {
    const { machine } = this;
    machine.port.isOn = true;
    this.hasLeft = false;
    this.#runs += 1;
    const clock = new SimClock(machine.time);
    this.#isElected = false;
    this.lastZone = this.zone;
    const { tree } = machine.zones;
    const keysOf = [this.zone, ...tree.childrenOf(this.zone)];
    const listener = { seal: senderIdOf(this.id), clock, zones: keysOf, keyring: machine.keyring };
    const gossip = new Gossip({
      clock,
      random: machine.random(this.#runs),
      transport: machine.network.transport(machine.port, listener),
      log: SILENT,
      config: machine.config,
      keys: machine.key,
      epoch: machine.disk.bootEpoch(clock),
      ...kept,
      facts: this.#facts(),
      places: tree.seenFrom(this.zone),
    });
    this.#run = { gossip, clock };
    gossip.onChange((change) => this.#witness.changed(this, change));
    gossip.onEvent((event) => this.#witness.heard(this, event));
    if (machine.zones.isStacked) {
      followElection(gossip, clock, (isElected) => {
        this.#isElected = isElected;
        gossip.setFacts(this.#facts());
      });
    }
    gossip.setSeeds(seeds.filter((address) => address !== this.address));
    gossip.start();
  }

  /** The metadata that it announces on its next start. */
  introduction(incarnation: number): Broadcast & { readonly kind: 'alive' } {
    const { key, disk, time } = this.machine;
    const said = {
      kind: 'alive',
      metadata: createMetadata(
        this.#facts(),
        key.id,
        incarnation,
        disk.nextEpochMs(new SimClock(time)),
      ),
      lineage: key.lineage,
    } as const;
    return { ...said, signature: key.sign(said) };
  }

  /** Kills the process, as with SIGKILL; the host stays up. */
  crash(): void {
    this.#run?.clock.end();
    this.#run = undefined;
    this.machine.time.wake();
    this.machine.port.isOn = true;
    this.machine.port.close();
  }

  powerOff(): void {
    this.crash();
    this.machine.port.isOn = false;
  }

  leave(): void {
    if (this.#run === undefined || this.isStill) return;
    this.hasLeft = true;
    this.#run.gossip.leave(() => undefined);
  }

  /** @param isAsleep suspend the whole host, including its clock */
  stand(isAsleep: boolean): void {
    if (this.#run === undefined) return;
    this.#run.clock.stop();
    if (!isAsleep) return;
    this.machine.time.sleep();
    this.machine.port.isOn = false;
  }

  /** Its timers run while its messages wait. */
  holdMail(): void {
    this.#run?.clock.holdMail();
  }

  goOn(): void {
    if (this.#run === undefined) return;
    this.machine.time.wake();
    this.machine.port.isOn = true;
    this.#run.clock.goOn();
  }

  /** Stops the agent and restarts it in the other zone with its saved state. */
  move(zone: string): void {
    if (this.isStill || this.hasLeft) return;
    const isUp = this.#run !== undefined;
    this.#run?.gossip.stop();
    this.crash();
    if (zone !== this.zone) this.machine.disk.forgetMembers();
    this.zone = zone;
    if (isUp) this.start(true);
  }

  change(): void {
    this.#groupsVersion += 1;
    if (!this.isStill) this.#run?.gossip.setFacts(this.#facts());
  }

  /** @returns undefined if the member cannot broadcast */
  tell(payload: string): ClusterEvent | undefined {
    return this.isStill || this.hasLeft
      ? undefined
      : this.#run?.gossip.sendEvent('simulated', payload);
  }

  #facts(): MetadataFacts {
    const { index } = this.machine;
    return {
      name: `node-${index}`,
      hostname: `node-${index}.example.net`,
      addresses: [this.address],
      zone: this.zone,
      groups: ['linux', 'x86_64', `version-${this.#groupsVersion}`],
      roles: [],
      isRelay: this.#isElected,
      canRelay: this.machine.zones.isStacked,
      reachesServer: false,
      teller: 'none',
      checks: { ok: 9, warning: 0, critical: 0, unknown: 0, pending: 0, stale: 0 },
      agentVersion: '0.1.0',
    };
  }
}

const SILENT: Log = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
  part: () => SILENT,
};
