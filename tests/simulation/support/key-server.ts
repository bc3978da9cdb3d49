import { type KeyEntry, Keyring } from '@/agent/cluster/transport/keyring';
import { Backoff } from '@/agent/uplink/backoff';
import type { Random } from '@/common/base/random';
import { DEFAULT_ZONE } from '@/common/fleet/member';
import { STALE_AFTER_MS } from '@/common/fleet/node';
import { peerConsensus } from '@/common/fleet/peer-verdict';
import { chance } from './chance';
import type { SimCluster } from './sim-cluster';
import type { SimMember } from './sim-member';
import { segmentMs, type Weather } from './weather';

const REPORT_MS = 10_000;
const LOOK_MS = 5_000;
/** Timeout of a server call, which also closes the connection. */
const CALL_TIMEOUT_MS = 10_000;
const SYN_TIMEOUT_MS = 1_000;
const SEGMENT_TIMEOUT_MS = 200;
/** For TLS and mutual authentication. */
const HANDSHAKE_SEGMENTS = 3;
const PEERS_MAX = 16;
const KEY_BYTES = 32;

interface Session {
  readonly member: SimMember;
  readonly run: number;
  readonly backoff: Backoff;
  readonly openedMs: number;
}

/**
 * Simulates the server's zone key distribution and rotation, following
 * server/fleet/zones/zone-keys.ts, with TCP delays for the network conditions.
 */
export class KeyServer {
  readonly #cluster: SimCluster;
  readonly #random: Random;
  readonly #weather: Weather;
  readonly #sessions = new Map<SimMember, Session>();
  readonly #heardMs = new Map<SimMember, number>();
  /** The keyring revision that each member has confirmed. */
  readonly #confirmed = new Map<SimMember, number>();
  #ring: readonly KeyEntry[] = [keyOf(0, 'use')];
  #revision = 0;
  #made = 1;
  #changes = 0;

  constructor(cluster: SimCluster, seed: number, weather: Weather) {
    this.#cluster = cluster;
    this.#weather = weather;
    this.#random = chance(seed, 'server');
    this.#lookLater();
  }

  /** The zone's initial keyring. */
  static firstRing(): Keyring {
    return new Keyring([keyOf(0, 'use')]);
  }

  /** The number of completed rotations. */
  get changes(): number {
    return this.#changes;
  }

  /** Whether a member's active key is not retired. */
  isCurrent({ machine }: SimMember): boolean {
    const used = machine.keyring?.used(DEFAULT_ZONE);
    return used !== undefined && new Keyring(this.#ring).accepted(used.id) !== undefined;
  }

  /** @returns false while a rotation is in progress, since rotations are sequential */
  rotate(): boolean {
    const [used] = this.#ring;
    if (used === undefined || this.#ring.length > 1) return false;
    this.#tellAll([used, keyOf(this.#made, 'accept')]);
    this.#made += 1;
    return true;
  }

  /** Called when an agent process starts. */
  connect(member: SimMember): void {
    if (!this.#heardMs.has(member)) this.#heardMs.set(member, this.#nowMs);
    this.#dial(member, member.runs, new Backoff(this.#random));
  }

  #dial(member: SimMember, run: number, backoff: Backoff): void {
    if (!isRunning(member, run)) return;
    const wasReached = this.#reaches(member);
    const handshakeMs = this.#segmentsMs(HANDSHAKE_SEGMENTS) + this.#segmentMs(SYN_TIMEOUT_MS);
    const isInTime = wasReached && handshakeMs < CALL_TIMEOUT_MS;
    this.#cluster.agenda.in(isInTime ? handshakeMs : CALL_TIMEOUT_MS, () => {
      if (!isRunning(member, run)) return;
      if (isInTime && this.#reaches(member)) this.#open(member, run, backoff);
      else this.#dialLater(member, run, backoff, 0);
    });
  }

  #dialLater(member: SimMember, run: number, backoff: Backoff, connectedMs: number): void {
    const delayMs = backoff.nextDelayMs(false, connectedMs);
    this.#cluster.agenda.in(delayMs, () => this.#dial(member, run, backoff));
  }

  #open(member: SimMember, run: number, backoff: Backoff): void {
    const session = { member, run, backoff, openedMs: this.#nowMs };
    this.#sessions.set(member, session);
    this.#heardMs.set(member, this.#nowMs);
    this.#tell(session);
    this.#reportLater(session);
  }

  #reportLater(session: Session): void {
    this.#cluster.agenda.in(REPORT_MS, () => {
      this.#carry(session, () => this.#reportLater(session));
    });
  }

  /** Delivers a message in time, or drops the connection and reconnects. */
  #carry(session: Session, arrived: () => void): void {
    const { member, run, backoff, openedMs } = session;
    const takesMs = this.#segmentsMs(1);
    this.#cluster.agenda.in(Math.min(takesMs, CALL_TIMEOUT_MS), () => {
      if (!this.#isOpen(session)) return;
      if (takesMs < CALL_TIMEOUT_MS && this.#reaches(member)) {
        this.#heardMs.set(member, this.#nowMs);
        arrived();
        return;
      }
      this.#sessions.delete(member);
      this.#dialLater(member, run, backoff, this.#nowMs - openedMs);
    });
  }

  #tellAll(ring: readonly KeyEntry[]): void {
    this.#ring = ring;
    this.#revision += 1;
    for (const session of this.#sessions.values()) this.#tell(session);
  }

  #tell(session: Session): void {
    const { member } = session;
    const [ring, revision] = [this.#ring, this.#revision];
    this.#carry(session, () => {
      if (revision < this.#revision) return;
      const missed = member.machine.keyring?.replace(ring) ?? [];
      if (missed.length > 0) return this.#beginAnew(member);
      member.gossip?.setSeeds(this.#peersOf(member));
      this.#carry(session, () => {
        this.#confirmed.set(member, Math.max(revision, this.#confirmed.get(member) ?? 0));
        this.#advance();
      });
    });
  }

  /**
   * Restarts like an agent that missed a rotation. Its session, which would really continue, is
   * reopened.
   */
  #beginAnew(member: SimMember): void {
    member.move(member.zone);
    this.connect(member);
  }

  #lookLater(): void {
    this.#cluster.agenda.in(LOOK_MS, () => {
      this.#advance();
      this.#lookLater();
    });
  }

  /** Advances one step once all reporting members have confirmed the previous one. */
  #advance(): void {
    const [used, other] = this.#ring;
    if (used === undefined || other === undefined) return;
    const lagging = [...this.#heardMs.keys()].filter(
      (member) => (this.#confirmed.get(member) ?? -1) < this.#revision,
    );
    if (lagging.some((member) => this.#isAwaited(member))) return;
    const isInstalled = this.#made - 1 === numberOf(other);
    if (isInstalled) this.#tellAll([withState(other, 'use'), withState(used, 'accept')]);
    else {
      this.#changes += 1;
      this.#tellAll([used]);
    }
  }

  /** Whether the member reports, or is reachable by members that do. */
  #isAwaited(member: SimMember): boolean {
    const witnesses = [...this.#sessions.keys()].filter((other) => other !== member);
    const states = witnesses.flatMap(({ gossip }) => gossip?.find(member.id)?.state ?? []);
    const held = peerConsensus(states.map((state) => ({ state, isOfZone: true })));
    if (held === 'dead' || held === 'left') return false;
    const isReporting = (this.#heardMs.get(member) ?? 0) >= this.#nowMs - STALE_AFTER_MS;
    return isReporting || held === 'alive';
  }

  #peersOf(member: SimMember): string[] {
    const others = [...this.#sessions.keys()].filter((other) => other !== member);
    return others.slice(0, PEERS_MAX).map(({ address }) => address);
  }

  #isOpen({ member, run, openedMs }: Session): boolean {
    return isRunning(member, run) && this.#sessions.get(member)?.openedMs === openedMs;
  }

  /** The server is on side 0 of every partition. */
  #reaches({ machine, isStill }: SimMember): boolean {
    return machine.port.isOn && machine.port.side === 0 && !isStill;
  }

  get #nowMs(): number {
    return this.#cluster.agenda.nowMs;
  }

  #segmentsMs(count: number): number {
    return count === 0 ? 0 : this.#segmentMs(SEGMENT_TIMEOUT_MS) + this.#segmentsMs(count - 1);
  }

  #segmentMs(timeoutMs: number): number {
    return segmentMs(this.#weather, this.#random, timeoutMs);
  }
}

function isRunning({ gossip, runs }: SimMember, run: number): boolean {
  return gossip !== undefined && runs === run;
}

function keyOf(number: number, state: KeyEntry['state']): KeyEntry {
  const bytes = new Uint8Array(KEY_BYTES);
  new DataView(bytes.buffer).setUint32(0, number);
  return { zone: DEFAULT_ZONE, bytes, state };
}

function numberOf({ bytes }: KeyEntry): number {
  return new DataView(bytes.buffer).getUint32(0);
}

function withState(key: KeyEntry, state: KeyEntry['state']): KeyEntry {
  return { ...key, state };
}
