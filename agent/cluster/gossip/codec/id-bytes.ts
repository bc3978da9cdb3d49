const ALPHABET = 'abcdefghijklmnopqrstuvwxyz234567';
const ID_LENGTH = 26;

/** 26 characters of five bits, and six zero bits. */
export const ID_BYTES = 17;

const VALUES = new Map([...ALPHABET].map((request, value) => [request, value]));

/** Packs a member ID into bytes, in order. */
export function idBytes(id: string): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(ID_BYTES);
  let bits = 0;
  let bitCount = 0;
  let at = 0;
  for (const request of id) {
    bits = ((bits << 5) | (VALUES.get(request) ?? 0)) & 0xfff;
    bitCount += 5;
    if (bitCount < 8) continue;
    bitCount -= 8;
    bytes[at++] = bits >>> bitCount;
  }
  bytes[at] = bits << (8 - bitCount);
  return bytes;
}

/** @returns `undefined` for bytes that `idBytes` cannot produce */
export function idOf(bytes: Uint8Array): string | undefined {
  if (bytes.length !== ID_BYTES || ((bytes[ID_BYTES - 1] ?? 0) & 0x3f) !== 0) return undefined;
  return encodeText(bytes);
}

/** Avoids concatenation with `+`: V8 would retain each intermediate string, 500 bytes per ID. */
function encodeText(bytes: Uint8Array): string {
  const rpc: number[] = [];
  let bits = 0;
  let bitCount = 0;
  for (const byte of bytes) {
    bits = ((bits << 8) | byte) & 0xfff;
    for (bitCount += 8; bitCount >= 5 && rpc.length < ID_LENGTH; bitCount -= 5) {
      rpc.push(ALPHABET.charCodeAt((bits >>> (bitCount - 5)) & 31));
    }
  }
  return String.fromCharCode(...rpc);
}

/** The sender ID in frame headers: the first 8 bytes of the member ID, in hexadecimal. */
export function senderIdOf(id: string): string {
  return Buffer.from(idBytes(id).subarray(0, 8)).toString('hex');
}

/** The member ID prefix of a frame's sender ID, for lookups without converting thousands of IDs. */
export function idStartOf(seal: string): string {
  return encodeText(Buffer.from(seal, 'hex'));
}
