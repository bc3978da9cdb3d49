import { join } from 'node:path';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { GOSSIP_PORT } from '@/common/fleet/member';
import { senderIdOf } from '../gossip/codec/id-bytes';
import type { DatagramHandlers } from './datagram-socket';
import { Discovery } from './discovery';
import { type GossipSockets, openGossipSockets } from './gossip-sockets';
import { GossipTransport } from './gossip-transport';
import { KeyCipher } from './key-cipher';
import { keyFilePath } from './key-file';
import type { Keyring } from './keyring';
import { LocalOnly } from './local-only';
import { nullCipher } from './null-cipher';
import { allowAllPeers } from './peer-filter';
import { ReplayGuard } from './replay-guard';
import { ReplayMarks } from './replay-marks';
import { RpcStreams } from './rpc-streams';
import { isLoopback, isWildcard, type SocketAddress, socketAddressText } from './socket-address';
import { StandingQueue } from './standing-queue';
import { STREAM_LIMITS } from './stream-limits';
import { TransportCounters } from './transport-counters';
import { TunnelStreams } from './tunnel-streams';

export interface TransportOptions {
  readonly listen: SocketAddress;
  /** The port was not configured, so another may be used if it is taken. */
  readonly mayMove: boolean;
  /** This member's ID, derived from its first key. */
  readonly id: string;
  readonly zone: string;
  /** May change at runtime, but whether encryption is on is decided once. */
  readonly keyring: Keyring;
  readonly epoch: { readonly valueMs: number };
  readonly dataDirectory: string;
  readonly clock: Clock;
  readonly log: Log;
  /** Default: the gossip port. */
  readonly discoveryPort?: number;
}

/** The gossip transport and network discovery. */
export interface OpenTransport {
  readonly transport: GossipTransport;
  readonly discovery: Discovery;
  /** Byte streams tunnelled through this agent or its peers. */
  readonly tunnels: TunnelStreams;
  /** Peer requests of other agent components. */
  readonly rpc: RpcStreams;
  /** The UDP and TCP listen address. */
  readonly address: SocketAddress;
  readonly counters: TransportCounters;
  /** Whether traffic is encrypted. Without a key, none leaves the host. */
  readonly isSealed: boolean;
  close(): void;
}

/**
 * Opens the gossip sockets.
 * @throws {AppError} INVALID for a non-loopback address without a key, CONFLICT if the port is
 *   taken, UNREACHABLE if this host does not have the address
 */
export async function openTransport(options: TransportOptions): Promise<OpenTransport> {
  const { listen, zone, keyring, clock } = options;
  const isSealed = keyring.used(zone) !== undefined;
  if (!isSealed && !isLoopback(listen.host)) throw noKey(options);
  const counters = new TransportCounters();
  const marks = isSealed ? openMarks(options) : undefined;
  const sealing =
    marks === undefined
      ? nullCipher
      : new KeyCipher({ ...options, seal: senderIdOf(options.id), guard: new ReplayGuard(marks) });
  let sockets: GossipSockets | undefined;
  const speaksFrom = isWildcard(listen.host) ? undefined : listen.host;
  const reach = isSealed ? allowAllPeers : new LocalOnly(clock);
  const wire = { clock, sealing, reach, counters, limits: STREAM_LIMITS, speaksFrom };
  const queue = new StandingQueue(clock);
  const transport = new GossipTransport({
    ...wire,
    zone,
    queue,
    sendDatagram: (bytes, to) => sockets?.datagrams.send(bytes, to),
    otherDatagram: (opened, from) => discovery.datagram(opened, from),
  });
  const tunnels = new TunnelStreams({ ...wire, zone });
  const rpcStreams = new RpcStreams({ ...wire, zone });
  const takers = { question: transport, tunnel: tunnels, letter: rpcStreams };
  const discovery = new Discovery({
    clock,
    keyring,
    isSealed,
    zone,
    port: options.discoveryPort ?? GOSSIP_PORT,
    send: (plaintext, to, ofZone) => transport.sendPlaintext(plaintext, to, ofZone),
    received: (bytes, from) => transport.datagram(bytes, from),
  });
  try {
    sockets = await openGossipSockets({
      ...options,
      streams: {
        ...wire,
        isOutrun: (from, epochMs) => transport.isSuperseded(from, epochMs),
        asked: (asked) => takers[asked.body.purpose].handleRequest(asked),
      },
      datagrams: datagramHandlers(transport, queue, counters, options),
    });
  } catch (error) {
    marks?.close();
    throw error;
  }
  const { datagrams, port, close } = sockets;
  const address = { host: listen.host, port };
  await discovery.open(datagrams, address);
  return {
    transport,
    discovery,
    tunnels,
    rpc: rpcStreams,
    address,
    counters,
    isSealed,
    close() {
      discovery.close();
      close();
      marks?.close();
    },
  };
}

function datagramHandlers(
  transport: GossipTransport,
  queue: StandingQueue,
  counters: TransportCounters,
  { log }: TransportOptions,
): DatagramHandlers {
  return {
    message: (bytes, from) => transport.datagram(bytes, from, queue.isOverdue()),
    failed(reason) {
      counters.sendErrors += 1;
      log.debug('failed to send a datagram', { reason });
    },
  };
}

function openMarks({ dataDirectory, clock, log }: TransportOptions): ReplayMarks {
  return new ReplayMarks(join(dataDirectory, 'gossip', 'replay-marks'), clock, log);
}

function noKey({ listen, zone, dataDirectory }: TransportOptions): AppError {
  return new AppError(
    'INVALID',
    `Gossip on ${socketAddressText(listen)} requires a key for zone ${zone}: generate one with "opsbro keygen" and save it to ${keyFilePath(dataDirectory, zone)} on each agent, or set gossip.listen to 127.0.0.1.`,
  );
}
