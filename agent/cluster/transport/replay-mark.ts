import { crc32 } from 'node:zlib';
import type { FrameHead, Purpose } from './frame';

/** Bytes: purpose 1, key 4, sender 8, boot epoch 6, counter 8, reserved 1, checksum 4. */
export const MARK_BYTES = 32;
const EPOCH_AT = 13;
const COUNTER_AT = 19;
const CHECKSUM_AT = MARK_BYTES - 4;

/** The persisted counter of one sender's run, updated in place for each frame. */
export class ReplayMark {
  readonly bytes: Buffer;

  private constructor(bytes: Buffer) {
    this.bytes = bytes;
  }

  static of(purpose: Purpose, { keyId, seal }: FrameHead): ReplayMark {
    const bytes = Buffer.alloc(MARK_BYTES);
    bytes.writeUInt8(purpose === 'datagram' ? 1 : 2);
    bytes.writeUInt32BE(keyId, 1);
    bytes.write(seal, 5, 'hex');
    return new ReplayMark(bytes);
  }

  /** @returns `undefined` for an unwritten slot, or one corrupted by a power failure */
  static read(bytes: Buffer): ReplayMark | undefined {
    if (crc32(bytes.subarray(0, CHECKSUM_AT)) !== bytes.readUInt32BE(CHECKSUM_AT)) return undefined;
    return new ReplayMark(Buffer.from(bytes));
  }

  /** Names the sender as `markKey` does. */
  get key(): string {
    const purpose = this.bytes.readUInt8() === 1 ? 'datagram' : 'stream';
    const keyId = this.bytes.readUInt32BE(1);
    return markKey(purpose, { keyId, seal: this.bytes.toString('hex', 5, EPOCH_AT) });
  }

  get epochMs(): number {
    return this.bytes.readUIntBE(EPOCH_AT, 6);
  }

  get counter(): number {
    return this.bytes.readUInt32BE(COUNTER_AT) * 2 ** 32 + this.bytes.readUInt32BE(COUNTER_AT + 4);
  }

  set({ epochMs, counter }: FrameHead): void {
    const { bytes } = this;
    bytes.writeUIntBE(epochMs, EPOCH_AT, 6);
    bytes.writeUInt32BE(Math.floor(counter / 2 ** 32), COUNTER_AT);
    bytes.writeUInt32BE(counter % 2 ** 32, COUNTER_AT + 4);
    bytes.writeUInt32BE(crc32(bytes.subarray(0, CHECKSUM_AT)), CHECKSUM_AT);
  }
}

/** Identifies a counter: one sender, purpose and key. */
export function markKey(
  purpose: Purpose,
  { keyId, seal }: Pick<FrameHead, 'keyId' | 'seal'>,
): string {
  return `${purpose} ${keyId} ${seal}`;
}
