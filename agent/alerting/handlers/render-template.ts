import type { Clock } from '@/common/base/clock';
import type { Json } from '@/common/base/json';
import { seededRandom } from '@/common/base/random';
import { templateLanguage } from '@/common/expression/jinja/template-language';
import { createTextTemplate } from '@/common/expression/jinja/text-template';
import { variableScope } from '@/common/expression/jinja/variables';
import { fromJson } from '@/common/expression/json';

/**
 * Renders a Jinja template with these values and trims the result.
 * @throws {ExpressionError} with the line and column of the error
 */
export function renderTemplate(
  source: string,
  data: Readonly<Record<string, Json>>,
  clock: Clock,
): string {
  const values = new Map(Object.entries(data).map(([name, value]) => [name, fromJson(value)]));
  const scope = variableScope(values);
  const around = { scope, clock, random: seededRandom(clock.wallMs()) };
  return createTextTemplate(source, templateLanguage()).render(around).text.trim();
}
