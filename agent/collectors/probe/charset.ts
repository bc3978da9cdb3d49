import { isUtf8 } from 'node:buffer';

const BYTE_ORDER_MARKS = { efbbbf: 'utf-8', fffe: 'utf-16le', feff: 'utf-16be' };
const HEAD_BYTES = 4_096;

/** Decodes by the byte order mark, the header or the document's declaration, in that order. */
export function decodeText(bytes: Buffer, contentType: string): string {
  const start = bytes.toString('hex', 0, 3);
  const head = bytes.toString('latin1', 0, HEAD_BYTES).replace(/<!--.*?-->/gs, '');
  const labels = [
    Object.entries(BYTE_ORDER_MARKS).find(([mark]) => start.startsWith(mark))?.[1],
    /;\s*charset\s*=\s*["']?([\w:.-]+)/i.exec(contentType)?.[1],
    /<(?:meta\s[^>]*charset|\?xml\s[^>]*encoding)\s*=\s*["']?([\w:.-]+)/i.exec(head)?.[1],
    isUtf8(bytes) ? undefined : 'windows-1252',
  ];
  for (const label of labels.filter(Boolean)) {
    try {
      // Without `stream`, some Node.js versions decode windows-1252 as ISO-8859-1.
      return new TextDecoder(label).decode(bytes, { stream: true });
    } catch {
      // Browsers skip an unknown label too.
    }
  }
  return bytes.toString();
}
