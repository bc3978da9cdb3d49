import type { Matcher } from '../promql/syntax';
import { parseTarget } from './parse-target';
import { QueryError } from './query-error';

/** How a pattern begins that names metrics by tags instead of words. */
export const BY_TAG = 'seriesByTag(';

/**
 * Reads `node=~web`, where `name` is the metric's. As in Graphite a regular expression has to match
 * the beginning of a value alone.
 * @throws {QueryError}
 */
function readTagExpression(text: string): Matcher {
  const [, tag = '', sign = '', value = ''] = /^([^!=~;]+)(!?=~?)(.*)$/s.exec(text) ?? [];
  if (tag === '')
    throw new QueryError(`Expected tag=value, tag!=value or tag=~regexp, found ${text}`);
  const label = tag === 'name' ? '__name__' : tag;
  if (!sign.endsWith('~')) return { label, operator: sign === '=' ? '=' : '!=', value };
  return { label, operator: sign === '=~' ? '=~' : '!~', value: `(?:${value}).*` };
}

/**
 * @param pattern `seriesByTag("name=load", "node=web")`
 * @throws {QueryError} without an expression that asks for a value: it would mean all there is
 */
export function readTagPattern(pattern: string): Matcher[] {
  const call = parseTarget(pattern);
  const texts = call.kind === 'call' ? call.arguments.map(({ value }) => value) : [];
  return readTagExpressions(
    texts.map((text) => (text.kind === 'literal' ? String(text.value) : '')),
  );
}

/** @throws {QueryError} as `readTagPattern` */
export function readTagExpressions(texts: readonly string[]): Matcher[] {
  const matchers = texts.map(readTagExpression);
  const asks = matchers.some(({ operator, value }) => !operator.startsWith('!') && value !== '');
  if (asks) return matchers;
  throw new QueryError('Expected a tag that has a value, such as "name=cpustats_user"');
}
