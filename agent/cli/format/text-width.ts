import { stripVTControlCharacters } from 'node:util';

/** The display width in terminal columns, ignoring colour codes. */
export function textWidth(text: string): number {
  return [...stripVTControlCharacters(text)].length;
}

/** Truncates to `widthMax` columns with `…`. Colours are reset at the end. */
export function cutText(text: string, widthMax: number): string {
  if (textWidth(text) <= widthMax) return text;
  const plain = [...stripVTControlCharacters(text)];
  return `${plain.slice(0, Math.max(0, widthMax - 1)).join('')}…`;
}
