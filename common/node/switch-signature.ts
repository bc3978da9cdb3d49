import { parseJson } from '../json';
import { type SignedSwitch, type SwitchOrder, switchOrder } from '../protocol/enforcement-orders';
import { transcript } from '../protocol/transcript';
import { fingerprintOf, isSignedBy } from './ed25519';

const CONTEXT = 'opsbro kill switch v1';

interface SwitchSigner {
  sign(bytes: Uint8Array): { readonly publicKey: Uint8Array; readonly signature: Uint8Array };
}

/** A position of the kill switch that agents believe, from whomever they have it. */
export function signSwitch(order: SwitchOrder, signer: SwitchSigner): SignedSwitch {
  const text = JSON.stringify(order);
  const { publicKey, signature } = signer.sign(transcript(CONTEXT, [text]));
  return {
    text,
    publicKey: Buffer.from(publicKey).toString('base64'),
    signature: Buffer.from(signature).toString('base64'),
  };
}

/** Fingerprint of the key that is said to have signed it. */
export function switchKeyId({ publicKey }: SignedSwitch): string {
  return fingerprintOf(Buffer.from(publicKey, 'base64'));
}

/**
 * @param keyIds fingerprints of the keys that are believed
 * @returns `undefined` unless one of them signed it
 */
export function verifiedSwitch(
  signed: SignedSwitch,
  keyIds: readonly string[],
): SwitchOrder | undefined {
  if (!keyIds.includes(switchKeyId(signed))) return undefined;
  const publicKey = Buffer.from(signed.publicKey, 'base64');
  const signature = Buffer.from(signed.signature, 'base64');
  if (!isSignedBy(publicKey, transcript(CONTEXT, [signed.text]), signature)) return undefined;
  return switchOrder.safeParse(parseJson(signed.text)).data;
}
