import { randomBytes } from 'node:crypto';
import { networkInterfaces } from 'node:os';
import type { Cancel, Clock } from '@/common/base/clock';
import { DatagramSocket } from './datagram-socket';
import {
  type Detected,
  decodeDiscovery,
  encodeDiscovery,
  isDiscovery,
  NONCE_BYTES,
} from './discovery-message';
import type { Decrypted } from './frame-cipher';
import type { Keyring } from './keyring';
import { isLoopback, type SocketAddress, socketAddressText } from './socket-address';

export interface DiscoveryOptions {
  readonly clock: Clock;
  readonly keyring: Keyring;
  readonly isSealed: boolean;
  /** This agent's zone. */
  readonly zone: string;
  /** The discovery port shared by all agents. */
  readonly port: number;
  readonly send: (plaintext: Uint8Array, to: SocketAddress, zone: string) => void;
  readonly received: (bytes: Buffer, from: SocketAddress) => void;
}

/** A discovered agent that shares a key with this one. */
export interface FoundAgent extends Detected {
  /** Its gossip address. */
  readonly address: string;
}

/** In the administratively scoped range (RFC 2365 §6.2). */
const GROUP = '239.255.67.68';
const EVERYBODY = '255.255.255.255';
const ANY = '0.0.0.0';
const ASKED_EVERY_MS = 1_000;
/** The minimum interval between responses to one search. */
const ANSWERED_EVERY_MS = 1_000;
/** Maximum searches answered per interval. */
const ANSWERED_MAX = 16;
const FOUND_MAX = 256;

/**
 * Finds agents by encrypted broadcast. Key holders respond with fewer bytes than the request, at
 * most once a second per search.
 */
export class Discovery {
  readonly #options: DiscoveryOptions;
  readonly #shared: DatagramSocket[] = [];
  #self: (() => Detected) | undefined;
  /** Response times within the last second, by request nonce. */
  readonly #answeredMs = new Map<string, number>();
  /** Searches in progress, by request nonce. */
  readonly #searches = new Map<string, Map<string, FoundAgent>>();

  constructor(options: DiscoveryOptions) {
    this.#options = options;
  }

  /** Sets this agent's discovery response. Requests are ignored until then. */
  announce(self: () => Detected): void {
    this.#self = self;
  }

  /**
   * Enables broadcast on the gossip socket. If that socket cannot receive broadcasts, opens extra
   * sockets shared with the host's other agents. An agent that gossips on loopback listens only there.
   */
  async open(main: DatagramSocket, address: SocketAddress): Promise<void> {
    const { port, received, isSealed } = this.#options;
    const isOnNetwork = isSealed && !isLoopback(address.host);
    main.enableBroadcast();
    if (isOnNetwork) main.joinGroup(GROUP);
    if (address.port === port && (address.host === ANY || address.host === '::')) return;
    const handlers = { message: received, failed: () => undefined };
    const places = isOnNetwork ? [GROUP, EVERYBODY] : ['127.255.255.255'];
    for (const host of places) {
      // Skip a socket that cannot be opened, such as when another agent holds the port exclusively.
      const socket = await DatagramSocket.open({ host, port }, handlers, { isShared: true }).catch(
        () => undefined,
      );
      if (host === GROUP) socket?.joinGroup(GROUP);
      if (socket !== undefined) this.#shared.push(socket);
    }
  }

  close(): void {
    for (const socket of this.#shared) socket.close();
  }

  /** Broadcasts a request every second and collects responses for `timeoutMs`. */
  detect(timeoutMs: number): Promise<FoundAgent[]> {
    const { clock } = this.#options;
    const nonce = randomBytes(NONCE_BYTES);
    const found = new Map<string, FoundAgent>();
    this.#searches.set(nonce.toString('hex'), found);
    let cancelNext: Cancel = () => undefined;
    const ask = () => {
      this.#ask(nonce);
      cancelNext = clock.after(ASKED_EVERY_MS, ask);
    };
    ask();
    return new Promise((resolve) => {
      clock.after(timeoutMs, () => {
        cancelNext();
        this.#searches.delete(nonce.toString('hex'));
        resolve([...found.values()]);
      });
    });
  }

  /** @returns whether it was a discovery datagram, even a malformed one */
  datagram({ plaintext, zone }: Decrypted, from: SocketAddress): boolean {
    if (!isDiscovery(plaintext)) return false;
    const message = decodeDiscovery(plaintext);
    if (message?.kind === 'detect') this.#answer(message.nonce, zone, from);
    if (message?.kind === 'detected') {
      const search = this.#searches.get(Buffer.from(message.nonce).toString('hex'));
      if (search === undefined || search.size >= FOUND_MAX) return true;
      const { name, zone: ofZone, isRelay } = message;
      const address = socketAddressText(from);
      search.set(address, { name, zone: ofZone, isRelay, address });
    }
    return true;
  }

  #ask(nonce: Uint8Array): void {
    const { keyring, isSealed, zone, port, send } = this.#options;
    const request = encodeDiscovery({ kind: 'detect', nonce });
    const places = [...broadcastAddresses(isSealed), ...(isSealed ? [GROUP, EVERYBODY] : [])];
    for (const ofZone of isSealed ? keyring.zones() : [zone]) {
      for (const host of places) send(request, { host, port }, ofZone);
    }
  }

  #answer(nonce: Uint8Array, zone: string, to: SocketAddress): void {
    const { isSealed, send, zone: own } = this.#options;
    const search = Buffer.from(nonce).toString('hex');
    const isOwn = this.#searches.has(search);
    if (this.#self === undefined || isOwn || !this.#mayAnswer(search)) return;
    const answer = encodeDiscovery({ kind: 'detected', nonce, ...this.#self() });
    send(answer, to, isSealed ? zone : own);
  }

  #mayAnswer(search: string): boolean {
    const nowMs = this.#options.clock.nowMs();
    for (const [each, answeredMs] of this.#answeredMs) {
      if (nowMs - answeredMs >= ANSWERED_EVERY_MS) this.#answeredMs.delete(each);
    }
    if (this.#answeredMs.has(search) || this.#answeredMs.size >= ANSWERED_MAX) return false;
    this.#answeredMs.set(search, nowMs);
    return true;
  }
}

interface InterfaceAddress {
  readonly address: string;
  readonly netmask: string;
  readonly family: string;
  readonly internal: boolean;
}

/** The broadcast address of each network; only loopback without a key. */
function broadcastAddresses(isSealed: boolean): string[] {
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  return broadcastsOf(all, isSealed);
}

/** The last address of each IPv4 network (RFC 919 §7). */
export function broadcastsOf(all: readonly InterfaceAddress[], isSealed: boolean): string[] {
  const responses = all
    .filter(({ family, internal }) => family === 'IPv4' && (isSealed || internal))
    .map(({ address, netmask }) => broadcastOf(address, netmask));
  return [...new Set(responses)];
}

function broadcastOf(address: string, netmask: string): string {
  const mask = netmask.split('.').map(Number);
  return address
    .split('.')
    .map((part, index) => Number(part) | (~(mask[index] ?? 255) & 0xff))
    .join('.');
}
