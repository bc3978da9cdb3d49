import { storable } from '@/common/base/text';
import { ByteReader } from '../gossip/codec/byte-reader';
import { ByteWriter } from '../gossip/codec/byte-writer';
import { unlessMalformed } from '../gossip/codec/packet-codec';

/** A discovery message, distinguished from gossip by its first byte. */
export type DiscoveryMessage =
  | { readonly kind: 'detect'; readonly nonce: Uint8Array }
  | ({ readonly kind: 'detected'; readonly nonce: Uint8Array } & Detected);

/** An agent's discovery response. */
export interface Detected {
  readonly name: string;
  readonly zone: string;
  readonly isRelay: boolean;
}

const DETECT = 0x20;
const DETECTED = 0x21;
export const NONCE_BYTES = 8;
const NAME_LENGTH_MAX = 64;
const ZONE_LENGTH_MAX = 64;
/** Larger than any response, to prevent amplification. */
export const DETECT_BYTES = 1 + NONCE_BYTES + 2 * (2 + 3 * NAME_LENGTH_MAX) + 1;

export function encodeDiscovery(message: DiscoveryMessage): Uint8Array<ArrayBuffer> {
  const out = new ByteWriter();
  out.byte(message.kind === 'detect' ? DETECT : DETECTED);
  out.raw(message.nonce);
  if (message.kind === 'detect') out.raw(new Uint8Array(DETECT_BYTES - 1 - NONCE_BYTES));
  else {
    out.text(storable(message.name.slice(0, NAME_LENGTH_MAX)));
    out.text(message.zone);
    out.byte(message.isRelay ? 1 : 0);
  }
  return out.done();
}

/** Whether the bytes claim to be a discovery message. */
export function isDiscovery(bytes: Uint8Array): boolean {
  return bytes[0] === DETECT || bytes[0] === DETECTED;
}

/** @returns `undefined` unless all bytes form a valid message */
export function decodeDiscovery(bytes: Uint8Array): DiscoveryMessage | undefined {
  return unlessMalformed(() => read(new ByteReader(bytes)));
}

function read(from: ByteReader): DiscoveryMessage | undefined {
  const kind = from.byte();
  const nonce = from.copy(NONCE_BYTES);
  if (kind === DETECT) {
    return from.left === DETECT_BYTES - 1 - NONCE_BYTES ? { kind: 'detect', nonce } : undefined;
  }
  const name = storable(from.text(NAME_LENGTH_MAX));
  const zone = storable(from.text(ZONE_LENGTH_MAX));
  const isRelay = from.byte() === 1;
  from.end();
  return { kind: 'detected', nonce, name, zone, isRelay };
}
