import { AppError } from '@/common/base/errors';
import { createTextTemplate } from '@/common/expression/jinja/text-template';
import type { ChannelField } from '../channel-kind';
import { messageLanguage } from './message-language';

const HELP =
  'Leave empty for the default. See docs/reference/templates.md for syntax and variables.';

/** Custom template fields, named as in `TextTemplates`. */
export const TEXT_FIELDS: readonly ChannelField[] = [
  { name: 'subject', label: 'Subject', help: HELP, example: '{{ incidents[0].title }}' },
  {
    name: 'short',
    label: 'Short text',
    help: HELP,
    example: '{{ severity }}: {{ incidents | len }}',
  },
  {
    name: 'long',
    label: 'Long text',
    help: HELP,
    example: '{% for incident in incidents %}…{% endfor %}',
  },
].map((field) => ({ ...field, isOptional: true, isLong: true }));

/** A template's validation error, if any. */
export function textProblem({ label }: ChannelField, source: string): string | undefined {
  try {
    createTextTemplate(source, messageLanguage('UTC'));
    return undefined;
  } catch (error) {
    if (!AppError.is(error)) throw error;
    return `“${label}”, ${error.message.split('\n')[0]}`;
  }
}
