import type { Line } from './marked-text';

/**
 * For media that show a headline by itself: the title of the only incident, with its link, or else
 * the subject above all of the text.
 */
export function withHeadline(lines: readonly Line[], subject: string): readonly [Line, ...Line[]] {
  const [first = [], ...rest] = lines;
  const isSame = first[0]?.text.toLowerCase() === subject.toLowerCase();
  return isSame ? [first, ...rest] : [[{ text: subject, isBold: true, url: '' }], ...lines];
}
