import { escapeHtml } from '@/common/expression/jinja/filters/text-filters';

/** What may stand in a page as it is. */
export interface Markup {
  readonly html: string;
}

type Part = string | number | Markup | readonly Markup[];

/** Every text that is put in is escaped, so that none can be forgotten. */
export function html(fixed: TemplateStringsArray, ...parts: readonly Part[]): Markup {
  return { html: String.raw({ raw: fixed }, ...parts.map(written)) };
}

function written(part: Part): string {
  if (typeof part !== 'object') return escapeHtml(String(part));
  return 'html' in part ? part.html : part.map(written).join('');
}
