import { parseJson } from '@/common/base/json';
import {
  type SignedSwitch,
  type SwitchPosition,
  switchPosition,
} from '@/common/protocol/enforcement-config';
import { transcript } from '@/common/protocol/transcript';
import { fingerprintOf, isSignedBy } from './ed25519';

const CONTEXT = 'opsbro kill switch v1';

interface SwitchSigner {
  sign(bytes: Uint8Array): { readonly publicKey: Uint8Array; readonly signature: Uint8Array };
}

/** Signs a kill switch state so that agents can trust it from any source. */
export function signSwitch(order: SwitchPosition, signer: SwitchSigner): SignedSwitch {
  const text = JSON.stringify(order);
  const { publicKey, signature } = signer.sign(transcript(CONTEXT, [text]));
  return {
    text,
    publicKey: Buffer.from(publicKey).toString('base64'),
    signature: Buffer.from(signature).toString('base64'),
  };
}

/** Fingerprint of the claimed signing key. */
export function switchKeyId({ publicKey }: SignedSwitch): string {
  return fingerprintOf(Buffer.from(publicKey, 'base64'));
}

/**
 * @param keyIds fingerprints of trusted keys
 * @returns `undefined` unless one of them signed it
 */
export function verifiedSwitch(
  signed: SignedSwitch,
  keyIds: readonly string[],
): SwitchPosition | undefined {
  if (!keyIds.includes(switchKeyId(signed))) return undefined;
  const publicKey = Buffer.from(signed.publicKey, 'base64');
  const signature = Buffer.from(signed.signature, 'base64');
  if (!isSignedBy(publicKey, transcript(CONTEXT, [signed.text]), signature)) return undefined;
  return switchPosition.safeParse(parseJson(signed.text)).data;
}
