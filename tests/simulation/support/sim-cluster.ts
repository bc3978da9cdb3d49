import type { GossipConfig } from '@/agent/cluster/gossip/config';
import type { MemberKeys, RememberedMember } from '@/agent/cluster/gossip/gossip-deps';
import type { Keyring } from '@/agent/cluster/transport/keyring';
import { Agenda } from './agenda';
import { between, chance } from './chance';
import { Circle } from './circle';
import type { Fault, MemberFault } from './fault';
import { realKey } from './real-key';
import { MachineTime } from './sim-clock';
import { SimDisk } from './sim-disk';
import { SimKey } from './sim-keys';
import { SimMember, type Witness } from './sim-member';
import { SimNetwork } from './sim-network';
import { ONE_ZONE, type SimZones } from './sim-zones';
import { Trace } from './trace';
import { BY_BYTES, BY_REFERENCE } from './wire';

/** Maximum number of initial members used as seeds. */
const SEEDS_MAX = 10;
/** Server clocks are a thousand times more accurate, but virtual machines are not always. */
const DRIFT_MAX = 0.05;

export interface SimClusterOptions {
  readonly seed: number;
  readonly members: number;
  /** Started later, for the first time. */
  readonly newcomers?: number;
  readonly config: GossipConfig;
  readonly witness: Witness;
  /** Whether all members start as known to be up, rather than only from the previous run. */
  readonly isAcquainted?: boolean;
  /** Each member's zone and seeds. Default: a single zone. */
  readonly zones?: SimZones;
  /** Use real keys and encoded messages, which is slower. */
  readonly isReal?: boolean;
  /** Each host's keyring, if zone keys rotate. */
  readonly keyringOf?: (index: number) => Keyring;
}

/** An in-process cluster with simulated time, randomness, disks and network. */
export class SimCluster {
  readonly agenda = new Agenda();
  readonly trace = new Trace();
  readonly network: SimNetwork;
  readonly members: SimMember[] = [];
  readonly #options: SimClusterOptions;
  /** Until when a member is paused, in simulation time. */
  readonly #stillUntilMs = new Map<SimMember, number>();
  #partitions = 0;

  constructor(options: SimClusterOptions) {
    const { seed, members, newcomers = 0, isAcquainted = false, isReal = false } = options;
    this.#options = options;
    this.network = new SimNetwork(
      this.agenda,
      chance(seed, 'network'),
      this.trace,
      isReal ? BY_BYTES : BY_REFERENCE,
    );
    for (let index = 0; index < members + newcomers; index++) {
      const key = isReal ? realKey(seed, index) : new SimKey(seed, index);
      this.#add(index, key, new SimDisk());
    }
    const founders = this.members.slice(0, members);
    if (isAcquainted) {
      const circle = new Circle(founders.map((founder) => founder.introduction(0)));
      for (const founder of founders) founder.startKnowing(circle);
    } else this.#awake(founders);
  }

  /** The members that newcomers contact. */
  get seeds(): readonly SimMember[] {
    return this.members.slice(0, this.#seeds());
  }

  get isReal(): boolean {
    return this.#options.isReal === true;
  }

  /** The first initial members; with nested zones, those running in the zone or its parent. */
  seedsOf(zone: string): readonly string[] {
    const { members, zones = ONE_ZONE } = this.#options;
    const founders = Array.from({ length: members }, (_, index) => index);
    if (!zones.isStacked) return founders.slice(0, SEEDS_MAX).map(addressOf);
    const isNear = (of: string) => of === zone || of === zones.tree.parentOf(zone);
    const running = this.members.filter(({ gossip }) => gossip !== undefined);
    const near = running.filter((member) => isNear(member.zone)).map(({ address }) => address);
    return near.slice(0, SEEDS_MAX);
  }

  run(durationMs: number): void {
    this.agenda.runUntil(this.agenda.nowMs + durationMs);
  }

  apply(fault: Fault): void {
    if ('member' in fault) {
      const member = this.members[fault.member];
      if (member !== undefined) this.#applyTo(member, fault);
    } else if (fault.kind === 'partition') this.#partition(fault.sides, fault.durationMs);
    else if (fault.kind === 'deafen') this.#deafen(fault.from, fault.to, fault.durationMs);
    else this.network.weather = fault.weather;
  }

  #applyTo(member: SimMember, fault: MemberFault): void {
    switch (fault.kind) {
      case 'crash':
        member.crash();
        break;
      case 'power-off':
        member.powerOff();
        break;
      case 'start':
        member.start(fault.hasState);
        break;
      case 'leave':
        member.leave();
        break;
      case 'pause':
      case 'sleep':
        this.#stand(member, fault.kind === 'sleep', fault.durationMs);
        break;
      case 'jump-clock':
        member.machine.time.jumpWall(fault.byMs);
        break;
      case 'clone':
        this.#clone(member);
        break;
      case 'change':
        member.change();
        break;
      case 'move':
        member.move(fault.zone);
        break;
      case 'tell':
        member.tell(`by ${member.machine.index} at ${Math.round(this.agenda.nowMs)}`);
    }
  }

  #stand(member: SimMember, isAsleep: boolean, durationMs: number): void {
    const untilMs = this.agenda.nowMs + durationMs;
    const { runs } = member;
    if (untilMs <= (this.#stillUntilMs.get(member) ?? 0)) return;
    this.#stillUntilMs.set(member, untilMs);
    member.stand(isAsleep);
    this.agenda.at(untilMs, () => {
      if (this.#stillUntilMs.get(member) === untilMs && member.runs === runs) member.goOn();
    });
  }

  #partition(sides: readonly number[], durationMs: number): void {
    this.#partitions += 1;
    const partition = this.#partitions;
    const named = this.members.map(
      ({ address, machine }) => [address, sides[machine.index % sides.length] ?? 0] as const,
    );
    this.network.partition(new Map(named));
    this.agenda.in(durationMs, () => {
      if (this.#partitions === partition) this.network.rejoin();
    });
  }

  #deafen(from: number, to: number, durationMs: number): void {
    const one = this.members[from];
    const other = this.members[to];
    if (one === undefined || other === undefined) return;
    this.agenda.in(durationMs, this.network.deafen(one.address, other.address));
  }

  /** Starts a copy of its disk on another host, giving two members with one key. */
  #clone(member: SimMember): void {
    if (member.gossip === undefined || member.hasLeft) return;
    const copy = this.#add(this.members.length, member.machine.key, member.machine.disk.copy());
    copy.zone = member.zone;
    copy.start(true);
  }

  #add(index: number, key: MemberKeys, disk: SimDisk): SimMember {
    const { seed, config, witness, zones = ONE_ZONE } = this.#options;
    const port = this.network.port(addressOf(index));
    const rate = 1 + between(chance(seed, `drift ${index}`), -DRIFT_MAX, DRIFT_MAX);
    const member = new SimMember(
      {
        index,
        key,
        disk,
        keyring: this.#options.keyringOf?.(index),
        port,
        config,
        network: this.network,
        zones,
        time: new MachineTime(this.agenda, rate),
        seedsOf: (zone) => this.seedsOf(zone),
        random: (run) => chance(seed, `member ${index} run ${run}`),
      },
      witness,
    );
    this.members.push(member);
    return member;
  }

  #seeds(): number {
    return Math.min(SEEDS_MAX, this.#options.members);
  }

  /** Starts all members at once, as after a power cut, each with the full list on disk. */
  #awake(founders: readonly SimMember[]): void {
    const members = founders.map((founder): RememberedMember => {
      const broadcast = founder.introduction(0);
      return { broadcast, state: 'alive', sinceMs: broadcast.metadata.bootEpochMs, left: null };
    });
    for (const founder of founders) {
      founder.machine.disk.save({ incarnation: 0, members, history: [] });
      founder.start(true);
    }
  }
}

function addressOf(index: number): string {
  return `10.${(index >> 16) & 255}.${(index >> 8) & 255}.${index & 255}:6768`;
}
