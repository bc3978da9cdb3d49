import type { Line } from './marked-text';

/**
 * For services with a separate headline. Uses a single incident's linked title, or else the subject
 * above the full text.
 */
export function withHeadline(lines: readonly Line[], subject: string): readonly [Line, ...Line[]] {
  const [first = [], ...rest] = lines;
  const isSame = first[0]?.text.toLowerCase() === subject.toLowerCase();
  return isSame ? [first, ...rest] : [[{ text: subject, isBold: true, url: '' }], ...lines];
}
