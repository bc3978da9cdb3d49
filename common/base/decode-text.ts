import { AppError } from './errors';

const BYTE_ORDER_MARKS: readonly (readonly [label: string, mark: readonly number[]])[] = [
  ['utf-8', [0xef, 0xbb, 0xbf]],
  ['utf-16le', [0xff, 0xfe]],
  ['utf-16be', [0xfe, 0xff]],
];
const LINE_FEED = 10;
/** The upper half of code page 850, of Western Windows consoles, which no decoder includes. */
const IBM850 =
  'ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑªº¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐└┴┬├─┼ãÃ╚╔╩╦╠═╬¤ðÐÊËÈıÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµþÞÚÛÙýÝ¯´\u00ad±‗¾¶§÷¸°¨·¹³²■\u00a0';
/** Unassigned bytes, whole words of non-ASCII letters, or symbols in a word, as in Wroc³aw. */
const NOT_WESTERN = /[\x81\x8d\x8f\x90\x9d]|[^\0-\x7f\xa0]{4}|[£¥³¹¼¾ƒˆ]\p{L}/u;

/**
 * Decodes by the byte order mark, or else by the first known label. Without either, each line is
 * UTF-8 if it is valid as such, and otherwise Windows-1252.
 * @param labels names of encodings, such as `iso-8859-15`
 */
export function decodeText(
  bytes: Uint8Array,
  labels: readonly (string | undefined)[] = [],
): string {
  for (const label of [markedEncoding(bytes), ...labels]) {
    const text = label === undefined ? undefined : tryDecode(bytes, label);
    if (text !== undefined) return text;
  }
  return decodeUnlabelled(bytes);
}

function decodeUnlabelled(bytes: Uint8Array): string {
  return (
    validUtf8(bytes) ??
    linesOf(bytes)
      .map((line) => validUtf8(line) ?? tryDecode(line, 'windows-1252'))
      .join('\n')
  );
}

/**
 * Decodes a file as `decodeText` does.
 * @param source names the bytes in the error
 * @throws {AppError} INVALID for UTF-32, truncated UTF-16, or UTF-16 without a byte order mark
 */
export function decodeTextBytes(bytes: Uint8Array, source: string): string {
  const isUtf16 = markedEncoding(bytes)?.startsWith('utf-16');
  const isUnsupported = isUtf16
    ? bytes.length % 2 === 1 || (bytes[2] === 0 && bytes[3] === 0)
    : bytes.subarray(0, 2).includes(0);
  if (isUnsupported)
    throw new AppError('INVALID', `${source} has an unsupported encoding; save it as UTF-8`);
  // A UTF-8 mark stays in the text, so that a file keeps its hash.
  return isUtf16 ? decodeText(bytes) : decodeUnlabelled(bytes);
}

/**
 * For input in which every character matters, unlike the comments of a configuration file.
 * @throws {AppError} INVALID as `decodeTextBytes`, and for what looks like another legacy encoding
 */
export function decodeInput(bytes: Uint8Array, source: string): string {
  const text = decodeTextBytes(bytes, source);
  if (markedEncoding(bytes) !== undefined) return text;
  const index = linesOf(bytes).findIndex(
    (line) => validUtf8(line) === undefined && NOT_WESTERN.test(decodeText(line)),
  );
  if (index === -1) return text;
  throw new AppError(
    'INVALID',
    `${source}, line ${index + 1}: the encoding is neither UTF-8 nor Windows-1252. Save it as UTF-8.`,
  );
}

function markedEncoding(bytes: Uint8Array): string | undefined {
  return BYTE_ORDER_MARKS.find(([, mark]) => mark.every((byte, at) => bytes[at] === byte))?.[0];
}

/** @returns undefined for an unknown label, which browsers skip too */
function tryDecode(bytes: Uint8Array, label: string): string | undefined {
  if (label === 'ibm850')
    return Array.from(bytes, (byte) => IBM850[byte - 128] ?? String.fromCharCode(byte)).join('');
  try {
    const decoder = new TextDecoder(label);
    // Without `stream`, some Node.js versions decode Windows-1252 as ISO-8859-1.
    return decoder.decode(bytes, { stream: true }) + decoder.decode();
  } catch {
    return undefined;
  }
}

function validUtf8(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

function linesOf(bytes: Uint8Array): Uint8Array[] {
  const lines: Uint8Array[] = [];
  for (let start = 0; start <= bytes.length;) {
    const found = bytes.indexOf(LINE_FEED, start);
    const end = found === -1 ? bytes.length : found;
    lines.push(bytes.subarray(start, end));
    start = end + 1;
  }
  return lines;
}
