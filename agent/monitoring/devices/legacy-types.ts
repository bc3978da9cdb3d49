import { BerReader } from 'asn1-ber';

/** UInteger32 is read as Gauge32, and NsapAddress as OCTET STRING (RFC 1442). */
const SUCCESSORS: ReadonlyMap<number, number> = new Map([
  [0x47, 0x42],
  [0x45, 0x04],
]);

/**
 * Makes the SNMP library read the obsolete types that `snmpbulkwalk` accepts. It rejects a whole
 * response for one unknown tag, and only its reader sees the tags of an encrypted response.
 */
export function acceptLegacyTypes(): void {
  BerReader.prototype.peek = peekTag;
}

function peekTag(this: BerReader): number | null {
  const tag = this.readByte(true);
  return tag === null ? null : (SUCCESSORS.get(tag) ?? tag);
}
