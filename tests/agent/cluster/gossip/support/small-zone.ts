import { type GossipConfig, LAN } from '@/agent/cluster/gossip/config';
import { Gossip } from '@/agent/cluster/gossip/gossip';
import type { GossipStore, MetadataFacts, Snapshot } from '@/agent/cluster/gossip/gossip-deps';
import type {
  Broadcast,
  Packet,
  StreamRequest,
  StreamResponse,
} from '@/agent/cluster/gossip/message';
import type { StreamFailure } from '@/agent/cluster/gossip/stream-failure';
import type { Receiver, Transport, ZoneTransport } from '@/agent/cluster/gossip/transport';
import { seededRandom } from '@/common/base/random';
import type { ZonePlace } from '@/common/fleet/zone-tree';
import { FakeClock } from '../../../../support/fake-clock';
import { QuietLog } from '../../../../support/quiet-log';
import { TestKeys } from './test-keys';

const LATENCY_MS = 1;
/** Nothing is encrypted here. */
const OPEN = { seal: '', zone: '' };

/** An agent's gossip instance and its dependencies. */
export interface Member {
  readonly gossip: Gossip;
  readonly address: string;
  readonly store: { snapshot: Snapshot | undefined };
  readonly log: QuietLog;
}

interface Options {
  readonly config?: Partial<GossipConfig>;
  readonly facts?: Partial<MetadataFacts>;
  readonly epochMs?: number;
  readonly snapshot?: Snapshot | undefined;
  /** For another host with the same name, such as a clone. */
  readonly address?: string;
  readonly places?: readonly ZonePlace[];
}

/** A few members on one clock and a lossless network that tests can partition. */
export class SmallZone {
  readonly clock = new FakeClock();
  readonly packets: { from: string; to: string; packet: Packet }[] = [];
  readonly requests: { from: string; to: string; request: StreamRequest }[] = [];
  /** Whether a datagram, or the connection of a stream, passes. */
  passes: (from: string, to: string) => boolean = () => true;
  streamsPass: (from: string, to: string) => boolean = (from, to) => this.passes(from, to);
  /** Which requests are refused as coming from a superseded run. */
  declines: (from: string, to: string) => boolean = () => false;
  /** By address: how long datagrams wait in its socket. */
  readonly behindMs = new Map<string, number>();
  broadcastBytesMax = 1_200;
  readonly #listening = new Map<string, Receiver>();
  #seed = 1;

  /** Started, and joined to `seed` where one is named. */
  async add(name: string, options: Options & { readonly seed?: Member } = {}): Promise<Member> {
    const member = this.create(name, options);
    if (options.seed !== undefined) member.gossip.setSeeds([options.seed.address]);
    member.gossip.start();
    await this.clock.advance(1_000);
    return member;
  }

  create(name: string, options: Options = {}): Member {
    const address = options.address ?? `10.0.0.${name}:6768`;
    const saved: Member['store'] = { snapshot: options.snapshot };
    const store: GossipStore = {
      load: () => saved.snapshot,
      save: (snapshot) => {
        saved.snapshot = snapshot;
      },
    };
    let epochMs = options.epochMs ?? this.clock.wallMs();
    const log = new QuietLog();
    const gossip = new Gossip({
      clock: this.clock,
      random: seededRandom(this.#seed++ * 7_919),
      transport: this.#transport(address),
      log,
      config: { ...LAN, ...options.config },
      keys: new TestKeys(name),
      epoch: {
        get valueMs() {
          return epochMs;
        },
        renew: (aboveMs) => {
          epochMs = aboveMs + 1;
        },
      },
      store,
      facts: { ...factsOf(name, address), ...options.facts },
      places: options.places ?? [],
    });
    return { gossip, address, store: saved, log };
  }

  /** Simulates SIGKILL: its timers keep running but reach no peer. */
  kill({ address }: Member): void {
    this.#listening.delete(address);
    const { passes, streamsPass } = this;
    this.passes = (from, to) => from !== address && passes(from, to);
    this.streamsPass = (from, to) => from !== address && streamsPass(from, to);
  }

  /** The state of `name` as seen by each observer. */
  opinions(observers: readonly Member[], name: string): (string | undefined)[] {
    return observers.map(({ gossip }) => gossip.find(name)?.state);
  }

  async until(isSo: () => boolean, withinMs: number): Promise<number> {
    const startMs = this.clock.nowMs();
    while (!isSo()) {
      if (this.clock.nowMs() - startMs > withinMs) throw new Error(`not within ${withinMs} ms`);
      await this.clock.advance(50);
    }
    return this.clock.nowMs() - startMs;
  }

  inject(to: Member, packet: Packet, from = '10.9.9.9:6768'): void {
    this.#listening.get(to.address)?.packet({ ...OPEN, address: from }, packet);
  }

  #transport(address: string): Transport {
    const way: ZoneTransport = {
      send: (to, packet) => this.#send(address, to, packet),
      request: (to, request, timeoutMs, done) =>
        this.#ask(address, to, { request, timeoutMs, done }),
    };
    return {
      ...way,
      routeTo: () => way,
      broadcastBytesMax: this.broadcastBytesMax,
      sizeOf: (broadcast: Broadcast) =>
        JSON.stringify(broadcast, (_, value) => compact(value)).length,
      isBehind: () => this.behindMs.has(address),
      listen: (receiver) => this.#listening.set(address, receiver),
    };
  }

  #send(from: string, to: string, packet: Packet): void {
    this.packets.push({ from, to, packet });
    if (!this.passes(from, to)) return;
    this.clock.after(LATENCY_MS + (this.behindMs.get(to) ?? 0), () => {
      this.#listening.get(to)?.packet({ ...OPEN, address: from }, packet);
    });
  }

  #ask(from: string, to: string, { request, timeoutMs, done }: Question): void {
    this.requests.push({ from, to, request });
    if (!this.streamsPass(from, to)) {
      this.clock.after(timeoutMs, () => done('timeout'));
      return;
    }
    this.clock.after(2 * LATENCY_MS, () => {
      const receiver = this.#listening.get(to);
      if (receiver === undefined) done('refused');
      else if (this.declines(from, to)) done({ kind: 'declined', reason: 'another run is later' });
      else done(receiver.request({ ...OPEN, address: '10.8.8.8:50000' }, request));
    });
  }
}

interface Question {
  readonly request: StreamRequest;
  readonly timeoutMs: number;
  readonly done: (answer: StreamResponse | StreamFailure) => void;
}

function compact(value: unknown): unknown {
  return value instanceof Uint8Array ? '' : value;
}

export function factsOf(name: string, address: string): MetadataFacts {
  return {
    name,
    hostname: `${name}.example.net`,
    addresses: [address],
    zone: 'default',
    groups: ['linux'],
    roles: [],
    isRelay: false,
    canRelay: true,
    reachesServer: false,
    teller: 'none',
    checks: { ok: 1, warning: 0, critical: 0, unknown: 0, pending: 0, stale: 0 },
    agentVersion: '0.1.0',
  };
}
