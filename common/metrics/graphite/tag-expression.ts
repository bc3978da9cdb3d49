import type { Matcher } from '../promql/syntax';
import { parseTarget } from './parse-target';
import { QueryError } from './query-error';

/** Prefix of patterns that select by tag instead of by path. */
export const BY_TAG = 'seriesByTag(';

/**
 * Parses `node=~web`. The `name` tag is the metric name. As in Graphite, regular expressions are
 * anchored only at the start.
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
 * @throws {QueryError} if no expression requires a value, since that would match everything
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
