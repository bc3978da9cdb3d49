/** NUL and lone surrogates, which the database rejects in text. */
const UNSTORABLE = /\0|\p{Surrogate}/gu;

/** Replaces unstorable characters with U+FFFD. */
export function storable(text: string): string {
  return text.replace(UNSTORABLE, '\ufffd');
}

/** Truncates at a grapheme boundary. */
export function clipped(text: string, lengthMax: number): string {
  if (text.length <= lengthMax) return text;
  const kept = text.slice(0, Math.max(0, lengthMax - 1)).replace(/[\ud800-\udbff]$/, '');
  return lengthMax < 1 ? '' : `${kept.trimEnd()}…`;
}

/** The first sentence of the first line, without its full stop. */
export function firstSentence(text: string): string {
  return text.trim().split(/[\r\n]|\.(?: |$)/m, 1)[0] ?? '';
}
