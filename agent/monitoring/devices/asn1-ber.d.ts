declare module 'asn1-ber' {
  export class BerReader {
    /** The next tag, or null at the end. */
    peek(): number | null;
    readByte(peek: boolean): number | null;
  }
}
