import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  adoptNextKey,
  type Identity,
  identityDirectory,
  makeNextKey,
  openNextKey,
  openPreviousKey,
} from '@/agent/cluster/identity';
import { hasErrno, unlinkIfThere, writeFileAtomic } from '@/common/node/atomic-file';
import type { Signer } from '@/common/node/ed25519';
import { readServerFile, writeServerFile } from './server-file';

export interface CredentialsOptions {
  readonly dataDirectory: string;
  readonly identity: Identity;
  readonly serverUrl: string;
  /** The fingerprint of a key to trust besides the stored ones; empty for none. */
  readonly serverKey: string;
}

/**
 * The agent's key, ticket and pinned server keys. Each is a file in `identity/`, written atomically
 * and synced before use.
 */
export class Credentials {
  readonly #options: CredentialsOptions;
  #identity: Identity;
  /** The key before the last rotation, while it is being tried. */
  #former: Identity | undefined;
  #isFormerTried = false;
  /** Called when a key rotation completes. */
  onKeyChanged: () => void = () => undefined;

  constructor(options: CredentialsOptions) {
    this.#options = options;
    this.#identity = options.identity;
  }

  get identity(): Identity {
    return this.#former ?? this.#identity;
  }

  /** Fingerprints of the trusted server keys. */
  get pins(): readonly string[] {
    const { dataDirectory, serverKey } = this.#options;
    const stored = readServerFile(dataDirectory)?.keys ?? [];
    return serverKey === '' ? stored : [...stored, serverKey];
  }

  keepPins(pins: readonly string[]): void {
    const { dataDirectory, serverUrl } = this.#options;
    const known = readServerFile(dataDirectory);
    if (known !== undefined && sameSet(known.keys, pins)) return;
    writeServerFile(dataDirectory, { server: known?.server ?? serverUrl, keys: [...pins] });
  }

  /** The last ticket from the server; empty before the first session. */
  get ticket(): Uint8Array<ArrayBuffer> {
    try {
      return new Uint8Array(readFileSync(this.#ticketPath()));
    } catch (error) {
      if (hasErrno(error, 'ENOENT')) return new Uint8Array();
      throw error;
    }
  }

  keepTicket(ticket: Uint8Array): void {
    writeFileAtomic(this.#ticketPath(), ticket);
  }

  /** The pending key of a rotation, if any. */
  nextKey(): Signer | undefined {
    if (this.#former !== undefined) return this.#identity;
    return openNextKey(this.#options.dataDirectory);
  }

  makeNextKey(): Signer {
    if (this.#former !== undefined) return this.#identity;
    return makeNextKey(this.#options.dataDirectory);
  }

  adoptNextKey(): void {
    if (this.#former !== undefined) {
      this.#former = undefined;
      return;
    }
    this.#identity = adoptNextKey(this.#options.dataDirectory, this.#identity);
    this.onKeyChanged();
  }

  dropNextKey(): void {
    if (this.#former === undefined) this.#unlinkNextKey();
  }

  /**
   * Call when the server does not know the key. Its database may have been restored from before the
   * last rotation, in which case the previous key is used to register the current one again.
   * @returns whether the next connection has another key to try; true only once until a session
   *   opens
   */
  turnToFormerKey(): boolean {
    if (this.#former !== undefined) {
      this.#former = undefined;
      return false;
    }
    if (this.#isFormerTried) return false;
    const former = openPreviousKey(this.#options.dataDirectory);
    if (former === undefined) return false;
    this.#former = { ...former, nodeId: this.#identity.nodeId };
    this.#isFormerTried = true;
    return true;
  }

  /** Records that the server knows the key. */
  isKnown(): void {
    this.#isFormerTried = false;
  }

  #unlinkNextKey(): void {
    unlinkIfThere(join(identityDirectory(this.#options.dataDirectory), 'agent.key.next'));
  }

  #ticketPath(): string {
    return join(this.#options.dataDirectory, 'identity', 'ticket');
  }
}

function sameSet(one: readonly string[], other: readonly string[]): boolean {
  return one.length === other.length && one.every((pin) => other.includes(pin));
}
