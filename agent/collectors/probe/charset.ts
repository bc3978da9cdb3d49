import { isUtf8 } from 'node:buffer';
import { decodeText } from '@/common/base/decode-text';

const HEAD_BYTES = 4_096;

/** Decodes by the byte order mark, the header or the document's declaration, in that order. */
export function decodeBody(bytes: Buffer, contentType: string): string {
  const head = bytes.toString('latin1', 0, HEAD_BYTES).replace(/<!--.*?-->/gs, '');
  return decodeText(bytes, [
    /;\s*charset\s*=\s*["']?([\w:.-]+)/i.exec(contentType)?.[1],
    /<(?:meta\s[^>]*charset|\?xml\s[^>]*encoding)\s*=\s*["']?([\w:.-]+)/i.exec(head)?.[1],
    isUtf8(bytes) ? 'utf-8' : 'windows-1252',
  ]);
}
