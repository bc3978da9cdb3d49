import type { DetectedMember } from './cluster-api';
import type { BootEpoch, MemberKeys } from './gossip/gossip-deps';
import type { Transport } from './gossip/transport';
import type { PeerRpc } from './peer-rpc';
import type { TunnelTransport } from './tunnel/tunnel-wire';

/** The gossip transport: sockets, encryption and this member's key. */
export interface ClusterTransport {
  readonly transport: Transport;
  readonly keys: MemberKeys;
  readonly epoch: BootEpoch;
  /** The UDP and TCP listen address, such as `127.0.0.1:6768`. */
  readonly address: string;
  /** Whether traffic is encrypted with a zone key. */
  readonly isSealed: boolean;
  /** Streams of bytes between members. */
  readonly tunnels: TunnelTransport;
  /** Peer requests between agent components. */
  readonly rpc: PeerRpc;
  /** Sets this agent's discovery response. */
  announce(self: () => Omit<DetectedMember, 'address'>): void;
  /**
   * Reloads the zone's keyring.
   * @returns false after a missed rotation, which makes state from the old key untrusted
   * @throws {AppError} INVALID for a damaged file
   */
  reloadKeys(): boolean;
  detect(timeoutMs: number): Promise<readonly DetectedMember[]>;
  close(): Promise<void>;
}

export interface ClusterTransportOptions {
  readonly zone: string;
  readonly host: string;
  readonly port: number;
  /** The port was not configured, so any free one may be used. */
  readonly mayMove: boolean;
}

/**
 * @throws {AppError} INVALID for a non-loopback address without a key, CONFLICT if the port is
 *   taken, UNREACHABLE if the host does not have the address
 */
export type OpenClusterTransport = (options: ClusterTransportOptions) => Promise<ClusterTransport>;

/** The cluster's view of the zone key files. */
export interface KeyFiles {
  /** @throws {AppError} INVALID if the file is damaged or accessible to other users */
  has(zone: string): boolean;
  /** The zones that have keys. */
  zones(): readonly string[];
}
