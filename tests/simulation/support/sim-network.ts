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

/** A socket's receive buffer: what comes while it is full is gone. */
const WAITING_PACKETS_MAX = 256;
const SYN_TIMEOUT_MS = 1_000;
const SEGMENT_TIMEOUT_MS = 200;
/** Nobody answers for that address on this link (ARP gives up). */
const UNREACHABLE_MS = 3_000;

/** Who listens at an address: an agent, or the liar. */
export interface Listener {
  /** First half of the id that its seal shows. */
  readonly seal: string;
  readonly clock: SimClock;
  /** Of which it has the keys: its own first. */
  readonly zones: readonly string[];
  /** Where keys change: those that it has by now. Otherwise each zone has one, for good. */
  readonly keyring?: Keyring | undefined;
}

/** A place on the network. The machine may be on with nobody listening. */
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

/** A network in one process: late, lossy, doubling and cut exactly as the seed says. */
export class SimNetwork {
  readonly #agenda: Agenda;
  readonly #random: Random;
  readonly #trace: Trace;
  readonly #wire: Wire;
  readonly #ports = new Map<string, Port>();
  /** `from → to` that is cut one way only, and how often over. */
  readonly #deafened = new Map<number, number>();
  #isParted = false;
  weather: Weather = FAIR;
  largestPacketBytes = 0;
  /** Sees each datagram that is sent: what a liar on the wire could write down. */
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

  /** @param sides by address; who is named nowhere is on side 0 */
  partition(sides: ReadonlyMap<string, number>): void {
    for (const port of this.#ports.values()) port.side = sides.get(port.address) ?? 0;
    this.#isParted = true;
  }

  rejoin(): void {
    this.#isParted = false;
  }

  /** @returns what undoes it */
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
    // What a process that was ended still had in mind is not sent, nor what it has no key for.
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
      wayTo,
      broadcastBytesMax: BROADCAST_BYTES_MAX,
      sizeOf,
      isBehind: () => false,
      listen: (receiver) => {
        from.receiver = receiver;
      },
    };
  }

  /** @param sender as it shows: a liar shows whom it likes */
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
    this.#trace.add(target.index * 31 + packet.kind.length + packet.news.length * 7);
    if ('sequence' in packet) this.#trace.add(packet.sequence);
    const arrived = this.#wire.packet(packet);
    if (arrived === undefined) throw new Error(`undecodable: ${JSON.stringify(packet)}`);
    listener.clock.deliver(() => receiver.packet(sender, arrived), WAITING_PACKETS_MAX);
  }

  /** One question over a stream, and its answer. */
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
      // Whoever gave up, or ended, has closed its socket: no further SYN, and no question.
      if (!isThere() || !exchange.isWanted()) return;
      const { listener } = target;
      if (listener === undefined) return end('refused');
      const questionMs = segment(SEGMENT_TIMEOUT_MS);
      // A connection ends when it has taken too long, and with the process that took it.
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
  /** Whose key seals it. */
  readonly zone: string;
  readonly request: StreamRequest;
  readonly timeoutMs: number;
  readonly done: (answer: StreamResponse | StreamFailure) => void;
}

/** What the key of a zone that a machine seals with is called; nothing where keys do not change. */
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
