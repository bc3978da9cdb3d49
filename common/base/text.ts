import { z } from 'zod';

/** NUL and lone surrogates, which the database rejects in text. */
const UNSTORABLE = /\0|\p{Surrogate}/gu;

/** Replaces unstorable characters with U+FFFD. */
export function storable(text: string): string {
  return text.replace(UNSTORABLE, '\ufffd');
}

/** Hundreds of fields use a few lengths, and each schema takes several kilobytes. */
const machineTexts = new Map<string, z.ZodPipe<z.ZodString, z.ZodTransform<string, string>>>();

/** Schema for host-supplied text, which is sanitised rather than rejected. */
export function machineText(lengthMax: number, lengthMin = 0) {
  const key = `${lengthMin} ${lengthMax}`;
  const schema =
    machineTexts.get(key) ?? z.string().min(lengthMin).max(lengthMax).transform(storable);
  machineTexts.set(key, schema);
  return schema;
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
