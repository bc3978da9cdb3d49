import { encodeLossless } from './lossless-text';

/** Quotes any string as one POSIX shell word. */
export function shellQuote(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

/** A terminal acts on pasted control characters even inside quotes, so they are written as escapes. */
export function pasteQuote(word: string): string {
  // Command substitution would drop a line feed, which is harmless inside quotes.
  const parts = word.split(/((?:(?!\n)[\p{Cc}\p{Cf}])+)/u);
  if (parts.length === 1) return shellQuote(word);
  return parts
    .map((part, index) =>
      index % 2 === 1 ? `"$(${printCommand(part)})"` : part && shellQuote(part),
    )
    .join('');
}

const ESCAPES: Readonly<Record<string, string>> = { '\\': '\\\\', '\n': '\\n', '\t': '\\t' };

/** A command without control characters that prints exactly this text. */
export function printCommand(text: string): string {
  const octal = (character: string): string =>
    [...encodeLossless(character)].map((byte) => `\\${byte.toString(8).padStart(4, '0')}`).join('');
  const escaped = text.replace(
    /[\\\p{Cc}\p{Cf}\p{Cs}]/gu,
    (character) => ESCAPES[character] ?? octal(character),
  );
  return `printf %b ${shellQuote(escaped)}`;
}
