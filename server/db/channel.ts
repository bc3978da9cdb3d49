import type { Cancel } from '@/common/base/clock';
import type { Sql } from './database';

export interface Follower {
  /** Receives another server's message. */
  receive(body: string): void;
  /** Messages may have been lost, so reload from the database. */
  missed(): void;
}

/** Another server on the same database. */
export interface OtherServer {
  /** See `Channel.id`. */
  readonly id: string;
  /** Its client address at the database; empty for a Unix socket. */
  readonly address: string;
  /** When it last connected, by the database clock. */
  readonly sinceMs: number;
  /** Its signing key's fingerprint; empty until announced. */
  readonly keyId: string;
}

/**
 * Best-effort messages between servers that share a database, not echoed to the sender. Followers
 * are notified of possible losses.
 */
export interface Channel {
  /** Whether other servers may work on the same database. */
  readonly isShared: boolean;
  /** This server's ID, regenerated at each start. */
  readonly id: string;
  /** The other servers, longest connected first. May be a few seconds old. */
  readonly others: readonly OtherServer[];
  /** Announces this server's key to the others while it runs. */
  showKey(keyId: string): Promise<void>;
  /** Publishes asynchronously. A body has at most `BODY_BYTES_MAX`. */
  publish(topic: string, body: string): void;
  /** Publishes only if the transaction commits. */
  publishWithin(sql: Sql, topic: string, body: string): Promise<void>;
  follow(topic: string, follower: Follower): Cancel;
}

/** A NOTIFY carries less than 8,000 bytes, of which a part is the envelope. */
export const BODY_BYTES_MAX = 7_800;

/** The embedded database has one server. */
export const SINGLE_SERVER_CHANNEL: Channel = {
  isShared: false,
  id: 'only',
  others: [],
  showKey: async () => undefined,
  publish: () => undefined,
  publishWithin: async () => undefined,
  follow: () => () => undefined,
};
