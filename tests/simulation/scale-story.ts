import { type GossipConfig, LAN } from '@/agent/cluster/gossip/config';
import { between, chance, wholeBetween } from './support/chance';
import { SimCluster } from './support/sim-cluster';
import type { SimMember } from './support/sim-member';
import { Tally } from './support/tally';
import { FAIR } from './support/weather';

const WARM_UP_MS = 10_000;
const AT_REST_MS = 20_000;
const AFTER_JOIN_MS = 10_000;
const PATIENCE_MS = 60_000;
const LOOK_MS = 250;

export interface ScaleOptions {
  readonly members: number;
  readonly crashes: number;
  /** Number of members that join simultaneously at the end. */
  readonly joining?: number;
  readonly lossRate: number;
  readonly config?: GossipConfig;
}

export interface ScaleStory {
  readonly seed: number;
  /** Time until 99% of members knew the newcomer. */
  readonly joinMs: number | undefined;
  /** Time until the first member, and all members, detected each crash, in crash order. */
  readonly firstMs: readonly (number | undefined)[];
  readonly crashMs: readonly (number | undefined)[];
  /** Time until all members received an event. */
  readonly eventMs: number | undefined;
  /** Time until all members knew all simultaneous joiners. */
  readonly stormMs: number | undefined;
  readonly falseSuspicions: number;
  readonly falseDeaths: number;
  /** Sent per member while idle. */
  readonly restPacketsPerSecond: number;
  readonly restBytesPerSecond: number;
  readonly restStreamedBytesPerSecond: number;
  /** The same while members joined and crashed. */
  readonly busyPacketsPerSecond: number;
  readonly busyBytesPerSecond: number;
  readonly largestPacketBytes: number;
  readonly hash: string;
}

/** In a large healthy cluster: one join, simultaneous crashes, one event, then a mass join. */
export function tellScaleStory(seed: number, options: ScaleOptions): ScaleStory {
  const { members, crashes, joining = 0, lossRate, config = LAN } = options;
  const tally = new Tally();
  const cluster = new SimCluster({
    seed,
    members,
    newcomers: 1 + joining,
    config,
    witness: tally,
    isAcquainted: true,
  });
  tally.watch(cluster);
  cluster.network.weather = { ...FAIR, lossRate };
  const meter = new Meter(cluster, members);
  cluster.run(WARM_UP_MS);
  meter.reset();
  cluster.run(AT_REST_MS);
  const rest = meter.read();
  meter.reset();

  const joinedMs = cluster.agenda.nowMs;
  const newcomer = cluster.members[members];
  newcomer?.start(false);
  cluster.run(AFTER_JOIN_MS);
  const joinMs = tally.knownMs('joined', newcomer?.id ?? '', Math.ceil(members * 0.99));

  const crashed = crash(cluster, tally, { seed, members, crashes });
  const others = members + 1 - crashes;
  const isKnown = ({ id }: SimMember) => tally.knownMs('died', id, others) !== undefined;
  runUntil(cluster, () => crashed.every(({ member }) => isKnown(member)));
  const busy = meter.read();
  const eventMs = tellAll(cluster, tally, others);
  const stormMs = joinAtOnce(cluster, cluster.members.slice(members + 1));
  const sinceCrash = (count: number) =>
    crashed.map(({ member, atMs }) => since(tally.knownMs('died', member.id, count), atMs));
  return {
    seed,
    joinMs: since(joinMs, joinedMs),
    firstMs: sinceCrash(1),
    crashMs: sinceCrash(others),
    eventMs,
    stormMs,
    falseSuspicions: tally.falseSuspicions,
    falseDeaths: tally.falseDeaths,
    restPacketsPerSecond: rest.packets,
    restBytesPerSecond: rest.bytes,
    restStreamedBytesPerSecond: rest.streamedBytes,
    busyPacketsPerSecond: busy.packets,
    busyBytesPerSecond: busy.bytes + busy.streamedBytes,
    largestPacketBytes: cluster.network.largestPacketBytes,
    hash: cluster.trace.hash,
  };
}

/** @returns the elapsed time, polled every 250 ms; undefined on timeout */
function runUntil(cluster: SimCluster, isSo: () => boolean): number | undefined {
  for (let tookMs = 0; tookMs <= PATIENCE_MS; tookMs += LOOK_MS) {
    if (isSo()) return tookMs;
    cluster.run(LOOK_MS);
  }
  return undefined;
}

function tellAll(cluster: SimCluster, tally: Tally, hearers: number): number | undefined {
  const toldMs = cluster.agenda.nowMs;
  const event = cluster.members.find(({ gossip }) => gossip !== undefined)?.tell('to all');
  const lastSeenMs = () => tally.knownMs('event', event?.id ?? '', hearers);
  runUntil(cluster, () => lastSeenMs() !== undefined);
  return since(lastSeenMs(), toldMs);
}

function joinAtOnce(cluster: SimCluster, newcomers: readonly SimMember[]): number | undefined {
  for (const newcomer of newcomers) newcomer.start(false);
  const running = cluster.members.filter(({ gossip }) => gossip !== undefined);
  const knows = ({ gossip }: SimMember, others: readonly SimMember[]) =>
    others.every(({ id }) => gossip?.find(id) !== undefined);
  return runUntil(
    cluster,
    () =>
      running.every((one) => knows(one, newcomers)) &&
      newcomers.every((one) => knows(one, running)),
  );
}

interface Crash {
  readonly member: SimMember;
  readonly atMs: number;
}

/** Spread over a second, to vary the phase within the probe interval. */
function crash(
  cluster: SimCluster,
  tally: Tally,
  { seed, members, crashes }: { seed: number; members: number; crashes: number },
): Crash[] {
  const random = chance(seed, 'crashes');
  const chosen = new Set<number>();
  while (chosen.size < crashes) chosen.add(wholeBetween(random, 0, members - 1));
  return [...chosen].flatMap((index) => {
    const member = cluster.members[index];
    if (member === undefined) return [];
    cluster.run(between(random, 0, 1_000 / crashes));
    tally.isIll(member.id);
    member.crash();
    return { member, atMs: cluster.agenda.nowMs };
  });
}

function since(untilMs: number | undefined, fromMs: number): number | undefined {
  return untilMs === undefined ? undefined : untilMs - fromMs;
}

/** Traffic sent per member per second since the last reset. */
class Meter {
  readonly #cluster: SimCluster;
  readonly #members: number;
  #fromMs = 0;
  #before = { packets: 0, bytes: 0, streamedBytes: 0 };

  constructor(cluster: SimCluster, members: number) {
    this.#cluster = cluster;
    this.#members = members;
  }

  reset(): void {
    this.#fromMs = this.#cluster.agenda.nowMs;
    this.#before = this.#sums();
  }

  read(): { packets: number; bytes: number; streamedBytes: number } {
    const now = this.#sums();
    const seconds = ((this.#cluster.agenda.nowMs - this.#fromMs) / 1_000) * this.#members;
    return {
      packets: (now.packets - this.#before.packets) / seconds,
      bytes: (now.bytes - this.#before.bytes) / seconds,
      streamedBytes: (now.streamedBytes - this.#before.streamedBytes) / seconds,
    };
  }

  #sums(): { packets: number; bytes: number; streamedBytes: number } {
    const sums = { packets: 0, bytes: 0, streamedBytes: 0 };
    for (const port of this.#cluster.network.ports) {
      sums.packets += port.sentPackets;
      sums.bytes += port.sentBytes;
      sums.streamedBytes += port.streamedBytes;
    }
    return sums;
  }
}
