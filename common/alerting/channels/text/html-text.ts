import { escapeHtml } from '@/common/expression/jinja/filters/text-filters';
import type { Line } from './marked-text';

/** Uses only the universally supported `b` and `a` tags. */
export function htmlText(lines: readonly Line[]): string {
  return lines.map((line) => line.map(htmlSpan).join('')).join('\n');
}

export function htmlSpan({ text, isBold, url }: Line[number]): string {
  const label = escapeHtml(text);
  const linked = url === '' ? label : `<a href="${escapeHtml(url)}">${label}</a>`;
  return isBold ? `<b>${linked}</b>` : linked;
}

export const HTML = {
  write: (lines: readonly Line[]) => htmlText(lines).replaceAll('\n', '<br>\n'),
  fits: (text: string) => text.length <= 20_000,
};
