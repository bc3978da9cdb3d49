import { isUtf8 } from 'node:buffer';

/**
 * A byte that is not part of valid UTF-8 is read as the unpaired surrogate U+DC00 plus its value, as
 * in PEP 383. Valid UTF-8 never decodes to one, so every file survives an edit byte for byte.
 */
const ESCAPE_BASE = 0xdc00;
const ESCAPED_BYTE = /([\udc80-\udcff])/gu;
const SEQUENCE =
  /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[\x80-\xff]/g;

export function decodeLossless(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString('utf8');
  return bytes.toString('latin1').replace(SEQUENCE, (found) => {
    const sequence = Buffer.from(found, 'latin1');
    if (isUtf8(sequence)) return sequence.toString('utf8');
    return String.fromCharCode(...[...sequence].map((byte) => ESCAPE_BASE + byte));
  });
}

export function encodeLossless(text: string): Buffer {
  if (!hasEscapedBytes(text)) return Buffer.from(text);
  return Buffer.concat(
    text
      .split(ESCAPED_BYTE)
      .map((part, index) => (index % 2 === 0 ? Buffer.from(part) : Buffer.of(byteOf(part)))),
  );
}

export function hasEscapedBytes(text: string): boolean {
  return text.search(ESCAPED_BYTE) !== -1;
}

/** Shows escaped bytes as `\xE9`, for text that is displayed or reported. */
export function printableText(text: string): string {
  return text.replace(ESCAPED_BYTE, (found) => `\\x${byteOf(found).toString(16).toUpperCase()}`);
}

function byteOf(escaped: string): number {
  return escaped.charCodeAt(0) - ESCAPE_BASE;
}
