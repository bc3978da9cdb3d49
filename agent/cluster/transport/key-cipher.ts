import { BoundedCache } from '@/common/base/bounded-cache';
import {
  decryptFrame,
  deriveKey,
  encryptFrame,
  type FrameHead,
  HEAD_BYTES,
  headBytes,
  type Purpose,
  readHead,
  TAG_BYTES,
} from './frame';
import type {
  Challenge,
  Decrypted,
  DecryptedRequest,
  EncryptedRequest,
  FrameCipher,
} from './frame-cipher';
import type { Keyring } from './keyring';
import type { Freshness, ReplayGuard } from './replay-guard';
import type { DropCause } from './transport-counters';
import type { ZoneKey } from './zone-key';

export interface KeyCipherOptions {
  readonly keyring: Keyring;
  /** The first 8 bytes of this member's ID, in hexadecimal. */
  readonly seal: string;
  readonly epoch: { readonly valueMs: number };
  readonly guard: ReplayGuard;
}

/** Cached derived keys. Each takes about 100 bytes, and several hashes to derive. */
const KEYS_MAX = 16_384;
const NOTHING = new Uint8Array();

/**
 * Encrypts frames with zone keys. Each run of a sender has its own derived key, so that counters
 * serve as nonces and detect replays. Unauthentic frames change no state.
 */
export class KeyCipher implements FrameCipher {
  readonly overheadBytes = HEAD_BYTES + TAG_BYTES;
  readonly #options: KeyCipherOptions;
  readonly #keys = new BoundedCache<string, Uint8Array>(KEYS_MAX);
  #countedMs = 0;
  #counters: Record<Purpose, number> = { datagram: 0, stream: 0 };

  constructor(options: KeyCipherOptions) {
    this.#options = options;
    options.keyring.onChange(() => this.#keys.clear());
  }

  sealDatagram(plaintext: Uint8Array, zone: string): Buffer | undefined {
    const zoneKey = this.#options.keyring.used(zone);
    if (zoneKey === undefined) return undefined;
    const head = this.#nextHead('datagram', zoneKey);
    return encryptFrame(this.#ownKey(zoneKey, 'datagram', head), head, plaintext);
  }

  openDatagram(frame: Buffer, isFlooded = false): Decrypted | DropCause {
    const found = this.#validate('datagram', frame);
    if (typeof found === 'string') return found;
    if (found.freshness !== 'fresh') return found.freshness;
    if (isFlooded && this.#keys.get(nameOf('datagram', found.head)) === undefined)
      return 'too-many';
    return this.#unseal('datagram', found, frame);
  }

  encryptRequest(plaintext: Uint8Array, zone: string): EncryptedRequest | undefined {
    const zoneKey = this.#options.keyring.used(zone);
    if (zoneKey === undefined) return undefined;
    const head = this.#nextHead('stream', zoneKey);
    const frame = encryptFrame(this.#ownKey(zoneKey, 'stream', head), head, plaintext);
    return {
      frame,
      open: (answer) => openAnswer(zoneKey, headBytes(head), answer),
      meet: (challenge) => this.#answer(zoneKey, challenge.subarray(0, HEAD_BYTES), NOTHING),
    };
  }

  validateRequest(start: Buffer): DropCause | undefined {
    const found = this.#validate('stream', start);
    return typeof found === 'string' ? found : undefined;
  }

  decryptRequest(frame: Buffer): DecryptedRequest | DropCause {
    const found = this.#validate('stream', frame);
    if (typeof found === 'string') return found;
    const opened = this.#unseal('stream', found, frame);
    if (typeof opened === 'string') return opened;
    const { head, zoneKey, freshness } = found;
    const request = headBytes(head);
    const isAccepted = () => this.#options.keyring.accepted(zoneKey.id) !== undefined;
    return {
      ...opened,
      epochMs: head.epochMs,
      ...(freshness !== 'fresh' && { challenge: this.#challenge(zoneKey, request, freshness) }),
      answer: (plaintext) => (isAccepted() ? this.#answer(zoneKey, request, plaintext) : undefined),
    };
  }

  /** This member's headers never repeat, so the header is the nonce to which the reply is bound. */
  #challenge(zoneKey: ZoneKey, request: Uint8Array, cause: Challenge['cause']): Challenge {
    const frame = this.#answer(zoneKey, request, NOTHING);
    const isMetBy = (reply: Buffer) =>
      this.#options.keyring.accepted(zoneKey.id) !== undefined &&
      typeof openAnswer(zoneKey, frame.subarray(0, HEAD_BYTES), reply) !== 'string';
    return { cause, frame, isMetBy };
  }

  #answer(zoneKey: ZoneKey, request: Uint8Array, plaintext: Uint8Array): Buffer {
    const head = this.#nextHead('stream', zoneKey);
    return encryptFrame(deriveKey(zoneKey, 'answer', head, request), head, plaintext);
  }

  /** The checks that need no decryption. */
  #validate(purpose: Purpose, frame: Buffer): Validated | DropCause {
    const { keyring, seal, epoch, guard } = this.#options;
    const head = readHead(frame);
    if (typeof head === 'string') return head;
    const zoneKey = keyring.accepted(head.keyId);
    if (zoneKey === undefined) return head.keyId === 0 ? 'unsealed' : 'unknown-key';
    // A genuine counter never exceeds the safe integer range.
    if (!Number.isSafeInteger(head.counter)) return 'forged';
    const isOwn = head.seal === seal && head.epochMs <= epoch.valueMs;
    if (isOwn && head.epochMs === epoch.valueMs) return 'own';
    return { head, zoneKey, freshness: isOwn ? 'stale' : guard.check(purpose, head) };
  }

  #unseal(purpose: Purpose, validated: Validated, frame: Buffer): Decrypted | DropCause {
    const { head, zoneKey, freshness } = validated;
    const name = nameOf(purpose, head);
    const known = this.#keys.get(name);
    const key = known ?? deriveKey(zoneKey, purpose, head);
    const plaintext = decryptFrame(key, frame);
    if (plaintext === undefined) return 'forged';
    if (freshness === 'fresh') {
      if (known === undefined) this.#keys.put(name, key);
      this.#options.guard.record(purpose, head);
    }
    return { plaintext, seal: head.seal, zone: zoneKey.zone };
  }

  #nextHead(purpose: Purpose, { id }: ZoneKey): FrameHead {
    const { seal, epoch } = this.#options;
    if (this.#countedMs !== epoch.valueMs) {
      this.#countedMs = epoch.valueMs;
      this.#counters = { datagram: 0, stream: 0 };
    }
    const counter = this.#counters[purpose]++;
    return { keyId: id, seal, epochMs: epoch.valueMs, counter };
  }

  #ownKey(zoneKey: ZoneKey, purpose: Purpose, head: FrameHead): Uint8Array {
    const name = nameOf(purpose, head);
    return this.#keys.get(name) ?? this.#keys.put(name, deriveKey(zoneKey, purpose, head));
  }
}

interface Validated {
  readonly head: FrameHead;
  readonly zoneKey: ZoneKey;
  readonly freshness: Freshness;
}

function openAnswer(zoneKey: ZoneKey, request: Uint8Array, frame: Buffer): Decrypted | DropCause {
  const head = readHead(frame);
  if (typeof head === 'string') return head;
  if (head.keyId !== zoneKey.id) return 'unknown-key';
  const plaintext = decryptFrame(deriveKey(zoneKey, 'answer', head, request), frame);
  return plaintext === undefined ? 'forged' : { plaintext, seal: head.seal, zone: zoneKey.zone };
}

function nameOf(purpose: Purpose, { keyId, seal, epochMs }: FrameHead): string {
  return `${purpose} ${keyId} ${seal} ${epochMs}`;
}
