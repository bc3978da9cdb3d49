import { OPEN_HEAD_BYTES, openFrame, readOpenFrame } from './frame';
import type { Decrypted, DecryptedRequest, EncryptedRequest, FrameCipher } from './frame-cipher';
import type { DropCause } from './transport-counters';

/** Unencrypted frames, for members of one user on one host. See `LocalOnly`. */
export const nullCipher: FrameCipher = {
  overheadBytes: OPEN_HEAD_BYTES,
  sealDatagram: openFrame,
  openDatagram: read,
  encryptRequest: (plaintext): EncryptedRequest => ({
    frame: openFrame(plaintext),
    open: read,
    meet: openFrame,
  }),
  validateRequest(start) {
    const found = read(start);
    return typeof found === 'string' ? found : undefined;
  },
  decryptRequest(frame): DecryptedRequest | DropCause {
    const found = read(frame);
    return typeof found === 'string' ? found : { ...found, epochMs: 0, answer: openFrame };
  },
};

function read(frame: Buffer): Decrypted | DropCause {
  const found = readOpenFrame(frame);
  if (found === 'sealed') return 'unsealed';
  return typeof found === 'string' ? found : { plaintext: found, seal: '', zone: '' };
}
