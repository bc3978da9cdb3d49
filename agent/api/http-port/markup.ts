import { escapeHtml } from '@/common/expression/jinja/filters/text-filters';

/** HTML that is safe to insert unescaped. */
export interface Markup {
  readonly html: string;
}

type Part = string | number | Markup | readonly Markup[];

/** Escapes every interpolated string automatically. */
export function html(fixed: TemplateStringsArray, ...parts: readonly Part[]): Markup {
  return { html: String.raw({ raw: fixed }, ...parts.map(written)) };
}

function written(part: Part): string {
  if (typeof part !== 'object') return escapeHtml(String(part));
  return 'html' in part ? part.html : part.map(written).join('');
}
