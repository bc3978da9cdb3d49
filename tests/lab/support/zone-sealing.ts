import { KeyCipher } from '@/agent/cluster/transport/key-cipher';
import { Keyring } from '@/agent/cluster/transport/keyring';
import { ReplayGuard } from '@/agent/cluster/transport/replay-guard';

/** Zone and key of the members that `openRealGossip` makes. */
export const ZONE = 'default';
const KEY_BYTE = 7;

export function zoneRing(keyByte = KEY_BYTE): Keyring {
  return new Keyring([{ zone: ZONE, bytes: new Uint8Array(32).fill(keyByte), state: 'use' }]);
}

/** Lets a non-member encrypt and decrypt frames. */
export function sealingOf(
  seal: Uint8Array,
  keyring = zoneRing(),
  guard = new ReplayGuard(undefined),
): KeyCipher {
  const epoch = { valueMs: 1_700_000_000_000 };
  return new KeyCipher({ keyring, seal: Buffer.from(seal).toString('hex'), epoch, guard });
}

/** Unwraps a frame, which is undefined only without a key. */
export function sealed<Frame>(frame: Frame | undefined): Frame {
  if (frame === undefined) throw new Error(`there is no key of the zone ${ZONE}`);
  return frame;
}
