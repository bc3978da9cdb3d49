import { createHash } from 'node:crypto';

/** A 32-bit ID that does not reveal the zone key. Zero means no key. */
export function zoneKeyId(bytes: Uint8Array): number {
  const hash = createHash('sha256').update('opsbro gossip key id v1').update(bytes).digest();
  return hash.readUInt32BE() || 1;
}

/** The key ID as displayed and stored: eight hexadecimal digits. */
export function zoneKeyName(bytes: Uint8Array): string {
  return zoneKeyId(bytes).toString(16).padStart(8, '0');
}
