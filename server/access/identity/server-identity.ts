import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { TimelineEntry } from '@/common/fleet/timeline';
import { fingerprintOf, type Signer } from '@/common/node/ed25519';
import { type Challenge, endorsementTranscript, serverTranscript } from '@/common/protocol/session';
import type { SessionNonces } from '@/common/protocol/transcript';
import type { Database, Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';
import { createServerKeyFile, type ServerKeyFile } from './server-key-file';
import {
  addServerKey,
  lockServerKeys,
  retireServerKey,
  type ServerKeyRow,
  serverKeys,
} from './server-key-store';

export interface ServerIdentityDeps {
  readonly database: Database;
  readonly audit: AuditService;
  readonly entries: TimelineStore;
  readonly clock: Clock;
  readonly log: Log;
  /** The server's data directory. */
  readonly directory: string;
}

/** The identity that agents verify: an Ed25519 key and its endorsement chain. */
export interface ServerIdentity {
  /** The fingerprint of the current signing key. */
  readonly fingerprint: string;
  /** Authenticates this server on one connection. */
  prove(nonces: SessionNonces): Promise<Pick<Challenge, 'keyId' | 'keys' | 'signature'>>;
  /** Signs data so that agents can verify it regardless of how it reaches them. */
  sign(bytes: Uint8Array): {
    readonly publicKey: Uint8Array<ArrayBuffer>;
    readonly signature: Uint8Array<ArrayBuffer>;
  };
  keys(): Promise<readonly ServerKeyRow[]>;
  /**
   * Creates a key endorsed by the current one. Agents that trust the current key adopt it
   * automatically.
   * @returns the new timeline entries
   */
  rotate(by: Actor): Promise<readonly TimelineEntry[]>;
  /** @throws {AppError} NOT_FOUND; CONFLICT if any server still signs with the key */
  retire(keyId: string, by: Actor): Promise<void>;
}

/** The cache lifetime, since other servers on the database may rotate keys. */
const CHAIN_MS_MAX = 10_000;

/**
 * Loads the server's key, or creates it for the first server of a database.
 * @throws {AppError} CONFLICT if the database belongs to servers with another key
 */
export async function openServerIdentity(deps: ServerIdentityDeps): Promise<ServerIdentity> {
  const files = createServerKeyFile(deps.directory);
  const signer = await deps.database.transaction((sql) => settle(sql, files, deps));
  await deps.database.channel.showKey(fingerprintOf(signer.publicKey));
  return new StoredIdentity(deps, files, signer);
}

class StoredIdentity implements ServerIdentity {
  readonly #deps: ServerIdentityDeps;
  readonly #files: ServerKeyFile;
  #signer: Signer;
  #changing: Promise<void> = Promise.resolve();
  #chain: { readonly keys: Promise<readonly ServerKeyRow[]>; readonly atMs: number } | undefined;

  constructor(deps: ServerIdentityDeps, files: ServerKeyFile, signer: Signer) {
    this.#deps = deps;
    this.#files = files;
    this.#signer = signer;
  }

  get fingerprint(): string {
    return fingerprintOf(this.#signer.publicKey);
  }

  async prove(nonces: SessionNonces) {
    const signer = this.#signer;
    const keyId = fingerprintOf(signer.publicKey);
    const keys = (await this.#recentKeys()).map(
      ({ publicKey, endorsement, endorsedBy, isRetired }) => ({
        publicKey,
        endorsement,
        endorsedBy,
        isRetired,
      }),
    );
    return { keyId, keys, signature: signer.sign(serverTranscript(nonces, keyId, keys)) };
  }

  sign(bytes: Uint8Array) {
    const { publicKey, sign } = this.#signer;
    return { publicKey, signature: sign(bytes) };
  }

  keys(): Promise<readonly ServerKeyRow[]> {
    return serverKeys(this.#deps.database);
  }

  rotate(by: Actor): Promise<readonly TimelineEntry[]> {
    return this.#inTurn(() => this.#rotate(by));
  }

  retire(keyId: string, by: Actor): Promise<void> {
    return this.#inTurn(() => this.#retire(keyId, by));
  }

  /** Serialises changes, which need exclusive use of the key files. */
  #inTurn<Result>(change: () => Promise<Result>): Promise<Result> {
    const turn = this.#changing.then(change);
    this.#changing = turn.then(
      () => undefined,
      () => undefined,
    );
    return turn;
  }

  async #rotate(by: Actor): Promise<readonly TimelineEntry[]> {
    const { database, audit, entries, clock, log } = this.#deps;
    const old = this.#signer;
    // An existing next key may already be in the database if the COMMIT response was lost.
    const next = this.#files.next() ?? this.#files.makeNext();
    const [before, after] = [old, next].map(({ publicKey }) => fingerprintOf(publicKey));
    const timeline = await database.transaction(async (sql) => {
      await lockServerKeys(sql);
      if ((await serverKeys(sql)).some((key) => isKeyOf(key, next))) return [];
      await addServerKey(sql, endorsed(next, old), clock.wallMs());
      await audit.record(sql, {
        by,
        action: 'server-key.rotate',
        target: `server-key:${after}`,
        before: { key: before },
        after: { key: after },
      });
      return entries.add(sql, [
        {
          atMs: clock.wallMs(),
          kind: 'server-key-rotated',
          nodeId: null,
          actor: by.user.name,
          text: 'rotated the server key',
        },
      ]);
    });
    this.#signer = this.#files.adoptNext();
    this.#chain = undefined;
    await database.channel.showKey(this.fingerprint);
    log.info('server key rotated', { key: after });
    return timeline;
  }

  async #retire(keyId: string, by: Actor): Promise<void> {
    if (keyId === this.fingerprint) {
      throw new AppError('CONFLICT', 'This is the active signing key. Rotate it first.');
    }
    const { database, audit, clock } = this.#deps;
    const user = database.channel.others.find((other) => other.keyId === keyId);
    if (user !== undefined) {
      throw new AppError(
        'CONFLICT',
        `The server ${user.id} at ${user.address || 'this host'} signs with this key. Copy "server/keys" to it and restart it first.`,
      );
    }
    await database.transaction(async (sql) => {
      if (!(await retireServerKey(sql, keyId, clock.wallMs()))) {
        throw new AppError('NOT_FOUND', `Key ${keyId} not found or already retired.`);
      }
      await audit.record(sql, { by, action: 'server-key.retire', target: `server-key:${keyId}` });
    });
    const previous = this.#files.previous();
    if (previous !== undefined && fingerprintOf(previous.publicKey) === keyId) {
      this.#files.dropPrevious();
    }
    this.#chain = undefined;
  }

  /** Concurrent callers share one query, because a fleet reconnects all at once. */
  async #recentKeys(): Promise<readonly ServerKeyRow[]> {
    const nowMs = this.#deps.clock.nowMs();
    if (this.#chain !== undefined && nowMs - this.#chain.atMs <= CHAIN_MS_MAX) {
      return this.#chain.keys;
    }
    const chain = { keys: this.keys(), atMs: nowMs };
    this.#chain = chain;
    try {
      return await chain.keys;
    } catch (error) {
      if (this.#chain === chain) this.#chain = undefined;
      throw error;
    }
  }
}

/** Completes an interrupted rotation and ensures that the key is in the database. */
async function settle(
  sql: Sql,
  files: ServerKeyFile,
  { clock }: ServerIdentityDeps,
): Promise<Signer> {
  await lockServerKeys(sql);
  const known = await serverKeys(sql);
  const isActive = (signer: Signer | undefined) =>
    signer !== undefined && known.some((key) => !key.isRetired && isKeyOf(key, signer));

  const next = files.next();
  if (isActive(next)) return files.adoptNext();
  if (next !== undefined) files.dropNext();

  const current = files.current();
  if (isActive(current)) return current;
  if (known.length === 0) {
    const first = { publicKey: current.publicKey, endorsement: new Uint8Array(), endorsedBy: '' };
    await addServerKey(sql, first, clock.wallMs());
    return current;
  }
  // A database restored from before the last rotation has only the previous key.
  const previous = files.previous();
  if (previous !== undefined && isActive(previous) && !known.some((key) => isKeyOf(key, current))) {
    await addServerKey(sql, endorsed(current, previous), clock.wallMs());
    return current;
  }
  throw new AppError(
    'CONFLICT',
    'This database belongs to a server with a different key. Copy the folder "server/keys" from that server\'s data directory and start again.',
  );
}

function isKeyOf({ id }: ServerKeyRow, { publicKey }: Signer): boolean {
  return id === fingerprintOf(publicKey);
}

function endorsed({ publicKey }: Signer, by: Signer) {
  return {
    publicKey,
    endorsement: by.sign(endorsementTranscript(publicKey)),
    endorsedBy: fingerprintOf(by.publicKey),
  };
}
