import type { Packet, StreamRequest, StreamResponse } from '@/agent/cluster/gossip/message';
import type { StreamFailure } from '@/agent/cluster/gossip/stream-failure';
import type { Receiver, Sender, Transport, ZoneTransport } from '@/agent/cluster/gossip/transport';
import type { Keyring } from '@/agent/cluster/transport/keyring';
import { STREAM_LIMITS } from '@/agent/cluster/transport/stream-limits';
import type { Random } from '@/common/base/random';
import type { Agenda } from './agenda';
import type { SimClock } from './sim-clock';
import type { Trace } from './trace';
import { FAIR, latencyMs, segmentMs, type Weather } from './weather';
import {
  BROADCAST_BYTES_MAX,
  BY_REFERENCE,
  packetBytes,
  sizeOf,
  streamBytes,
  type Wire,
} from './wire';

/** Socket receive buffer size; packets are dropped when it is full. */
const WAITING_PACKETS_MAX = 256;
const SYN_TIMEOUT_MS = 1_000;
const SEGMENT_TIMEOUT_MS = 200;
/** ARP timeout for an address that does not respond on this link. */
const UNREACHABLE_MS = 3_000;

/** The listener at an address: an agent or the attacker. */
export interface Listener {
  /** First half of the ID, as shown in its encrypted packets. */
  readonly seal: string;
  readonly clock: SimClock;
  /** The zones whose keys it has, its own first. */
  readonly zones: readonly string[];
  /** Its current keys, if keys rotate. Otherwise each zone has one fixed key. */
  readonly keyring?: Keyring | undefined;
}

/** A network endpoint. The host may be up without a listener. */
export class Port {
  readonly index: number;
  readonly address: string;
  isOn = true;
  listener: Listener | undefined;
  receiver: Receiver | undefined;
  /** Ports of different sides do not reach one another. */
  side = 0;
  sentPackets = 0;
  sentBytes = 0;
  streamedBytes = 0;

  constructor(index: number, address: string) {
    this.index = index;
    this.address = address;
  }

  close(): void {
    this.listener = undefined;
    this.receiver = undefined;
  }
}

/** An in-process network with seeded latency, loss, duplication and partitions. */
export class SimNetwork {
  readonly #agenda: Agenda;
  readonly #random: Random;
  readonly #trace: Trace;
  readonly #wire: Wire;
  readonly #ports = new Map<string, Port>();
  /** One-way cuts `from → to`, with their reference counts. */
  readonly #deafened = new Map<number, number>();
  #isParted = false;
  weather: Weather = FAIR;
  largestPacketBytes = 0;
  /** Observes every sent datagram, as an eavesdropper could. */
  onSent: ((packet: Packet, from: Sender) => void) | undefined;

  constructor(agenda: Agenda, random: Random, trace: Trace, wire: Wire = BY_REFERENCE) {
    this.#wire = wire;
    this.#agenda = agenda;
    this.#random = random;
    this.#trace = trace;
  }

  port(address: string): Port {
    let port = this.#ports.get(address);
    if (port === undefined) {
      port = new Port(this.#ports.size, address);
      this.#ports.set(address, port);
    }
    return port;
  }

  get ports(): Iterable<Port> {
    return this.#ports.values();
  }

  /** @param sides by address; unlisted addresses are on side 0 */
  partition(sides: ReadonlyMap<string, number>): void {
    for (const port of this.#ports.values()) port.side = sides.get(port.address) ?? 0;
    this.#isParted = true;
  }

  rejoin(): void {
    this.#isParted = false;
  }

  /** @returns a function that undoes the cut */
  deafen(from: string, to: string): () => void {
    const way = wayOf(this.port(from), this.port(to));
    const add = (count: number) => {
      const times = (this.#deafened.get(way) ?? 0) + count;
      if (times === 0) this.#deafened.delete(way);
      else this.#deafened.set(way, times);
    };
    add(1);
    return () => add(-1);
  }

  passes(from: Port, to: Port): boolean {
    if (!to.isOn || !from.isOn) return false;
    if (this.#isParted && from.side !== to.side) return false;
    return this.#deafened.size === 0 || !this.#deafened.has(wayOf(from, to));
  }

  transport(from: Port, listener: Listener): Transport {
    from.listener = listener;
    from.receiver = undefined;
    // Nothing is sent by a terminated process, or without the zone's key.
    const mayUse = (zone: string) => {
      if (from.listener !== listener || !listener.zones.includes(zone)) return false;
      return listener.keyring === undefined || listener.keyring.used(zone) !== undefined;
    };
    const wayTo = (zone: string): ZoneTransport => ({
      send: (to, packet) => {
        const sender = { seal: listener.seal, zone, address: from.address };
        if (!mayUse(zone)) return;
        listener.clock.deliver(() => this.send(from, to, sender, packet), WAITING_PACKETS_MAX);
      },
      request: (to, request, timeoutMs, done) => {
        if (mayUse(zone)) this.ask(from, to, { zone, request, timeoutMs, done });
      },
    });
    return {
      ...wayTo(listener.zones[0] ?? ''),
      routeTo: wayTo,
      broadcastBytesMax: BROADCAST_BYTES_MAX,
      sizeOf,
      isBehind: () => false,
      listen: (receiver) => {
        from.receiver = receiver;
      },
    };
  }

  /** @param sender the claimed sender, which an attacker can spoof */
  send(from: Port, to: string, sender: Sender, packet: Packet): void {
    const bytes = packetBytes(packet);
    from.sentPackets += 1;
    from.sentBytes += bytes;
    this.largestPacketBytes = Math.max(this.largestPacketBytes, bytes);
    this.onSent?.(packet, sender);
    const target = this.port(to);
    if (this.#random.next() < this.weather.lossRate) return;
    const keyId = keyIdOf(from, sender.zone);
    const copies = this.#random.next() < this.weather.duplicateRate ? 2 : 1;
    for (let copy = 0; copy < copies; copy++) {
      this.#agenda.in(latencyMs(this.weather, this.#random), () => {
        if (!this.passes(from, target) || !opens(target, sender.zone, keyId)) return;
        this.#arrive(target, sender, packet);
      });
    }
  }

  #arrive(target: Port, sender: Sender, packet: Packet): void {
    const { receiver, listener } = target;
    if (receiver === undefined || listener === undefined) return;
    this.#trace.add(this.#agenda.nowMs);
    this.#trace.add(target.index * 31 + packet.kind.length + packet.broadcasts.length * 7);
    if ('sequence' in packet) this.#trace.add(packet.sequence);
    const arrived = this.#wire.packet(packet);
    if (arrived === undefined) throw new Error(`undecodable: ${JSON.stringify(packet)}`);
    listener.clock.deliver(() => receiver.packet(sender, arrived), WAITING_PACKETS_MAX);
  }

  /** One request and response over a stream. */
  ask(from: Port, to: string, exchange: Exchange): void {
    const asker = from.listener;
    if (asker === undefined) return;
    let isOver = false;
    const finish = (answer: StreamResponse | StreamFailure) => {
      if (isOver) return;
      isOver = true;
      exchange.done(answer);
    };
    const isWanted = () => !isOver && from.listener === asker;
    const cancel = asker.clock.after(exchange.timeoutMs, () => finish('timeout'));
    const end = (answer: StreamResponse | StreamFailure) => {
      asker.clock.deliver(() => {
        cancel();
        finish(answer);
      }, Number.POSITIVE_INFINITY);
    };
    from.streamedBytes += streamBytes(exchange.request);
    const connect = () => this.#connect(from, this.port(to), { ...exchange, isWanted }, end);
    asker.clock.deliver(connect, Number.POSITIVE_INFINITY);
  }

  #connect(
    from: Port,
    target: Port,
    exchange: Pick<Exchange, 'zone' | 'request'> & { isWanted(): boolean },
    end: (answer: StreamResponse | StreamFailure) => void,
  ): void {
    const isThere = () => this.passes(from, target) && this.passes(target, from);
    const segment = (firstTimeoutMs: number) =>
      segmentMs(this.weather, this.#random, firstTimeoutMs);
    const connectMs = segment(SYN_TIMEOUT_MS) + latencyMs(this.weather, this.#random);
    if (!target.isOn) this.#agenda.in(UNREACHABLE_MS, () => end('unreachable'));
    this.#agenda.in(connectMs, () => {
      // An aborted or terminated client has closed its socket and sends no further SYN or request.
      if (!isThere() || !exchange.isWanted()) return;
      const { listener } = target;
      if (listener === undefined) return end('refused');
      const questionMs = segment(SEGMENT_TIMEOUT_MS);
      // A connection ends on timeout or with the process that accepted it.
      if (questionMs > STREAM_LIMITS.totalMs) return;
      this.#agenda.in(questionMs, () => {
        if (!isThere() || target.listener !== listener) return;
        this.#deliver(from, target, exchange, (answer) => {
          target.streamedBytes += streamBytes(answer);
          this.#agenda.in(segment(SEGMENT_TIMEOUT_MS), () => {
            if (isThere()) end(answer);
          });
        });
      });
    });
  }

  #deliver(
    from: Port,
    target: Port,
    { zone, request }: Pick<Exchange, 'zone' | 'request'>,
    answer: (answer: StreamResponse) => void,
  ): void {
    const { receiver, listener } = target;
    if (receiver === undefined || listener === undefined) return;
    if (!opens(target, zone, keyIdOf(from, zone))) return;
    const sender: Sender = {
      zone,
      seal: from.listener?.seal ?? '',
      address: from.address.replace(/\d+$/, '50000'),
    };
    this.#trace.add(this.#agenda.nowMs);
    this.#trace.add(target.index * 37 + request.kind.length);
    listener.clock.deliver(() => {
      const heard = this.#wire.request(request);
      const said = heard && this.#wire.answer(receiver.request(sender, heard));
      if (said === undefined) throw new Error(`undecodable: ${JSON.stringify(request)}`);
      answer(said);
    }, Number.POSITIVE_INFINITY);
  }
}

export interface Exchange {
  /** The zone whose key encrypts it. */
  readonly zone: string;
  readonly request: StreamRequest;
  readonly timeoutMs: number;
  readonly done: (answer: StreamResponse | StreamFailure) => void;
}

/** The ID of the host's active key for a zone; undefined if keys do not rotate. */
function keyIdOf({ listener }: Port, zone: string): number | undefined {
  return listener?.keyring?.used(zone)?.id;
}

function opens({ listener }: Port, zone: string, keyId: number | undefined): boolean {
  if (!listener?.zones.includes(zone)) return false;
  return listener.keyring === undefined || listener.keyring.accepted(keyId ?? 0) !== undefined;
}

function wayOf(from: Port, to: Port): number {
  return from.index * 2 ** 20 + to.index;
}
