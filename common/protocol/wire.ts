import { Packr } from 'msgpackr';
import { checkFrame } from './frame-check';

/** A newly opened link sends its queued requests in one batch. */
const MESSAGES_AT_ONCE_MAX = 256;

const packr = new Packr({ useRecords: false, structuredClone: false });

/** MessagePack codec for tRPC envelopes, shared by agent and server. Byte arrays stay binary. */
export const wire = {
  encode(message: unknown): Uint8Array<ArrayBuffer> {
    return new Uint8Array(packr.pack(message));
  },
  /** @throws {Error} for invalid or unsupported MessagePack */
  decode(message: string | ArrayBuffer | Uint8Array): unknown {
    if (typeof message === 'string') throw new Error('expected a binary frame, found text');
    const bytes = message instanceof Uint8Array ? message : new Uint8Array(message);
    checkFrame(bytes);
    const unpacked: unknown = packr.unpack(bytes);
    if (Array.isArray(unpacked) && unpacked.length > MESSAGES_AT_ONCE_MAX) {
      throw new Error(`a frame can contain at most ${MESSAGES_AT_ONCE_MAX} messages`);
    }
    return unpacked;
  },
};
