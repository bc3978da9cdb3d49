import { SEVERITIES } from '@/common/alerting/alert';
import { type AlertMatcher, isEverything } from '@/common/alerting/alert-matcher';
import { formatPlural } from '@/common/base/format';

export const ROLES_EXPECTED =
  'Enter services such as web.shop, or web.* for all services in a pack.';

export const ITEMS_EXPECTED =
  'Enter up to 500 items, one per line, of at most 200 characters each.';

/** The matcher's `items`, if any. Names may contain spaces and commas, so each has its own line. */
export function itemsOf(text: string): Pick<AlertMatcher, 'items'> {
  const items = [...new Set(text.split('\n').map((line) => line.trim()))].filter(Boolean);
  return items.length === 0 ? {} : { items };
}

/** Splits check or role names on spaces or commas. */
export function namesOf(text: string): string[] {
  return [...new Set(text.split(/[\s,]+/).filter((word) => word !== ''))];
}

/**
 * `linux.* on web & !db, critical only`; `everything` for an empty matcher.
 * @param nodeNames names of the matched nodes; a count is shown if they are unknown or too many
 */
export function matcherText(matcher: AlertMatcher, nodeNames: readonly string[] = []): string {
  if (isEverything(matcher)) return 'everything';
  const { group, nodeIds, roles, checks, items = [], kinds, severities } = matcher;
  const subjects = [...checks, ...kinds.map((kind) => KIND_WORDS[kind])].join(', ');
  const named = items.length > NAMES_MAX ? formatPlural(items.length, 'item') : items.join(', ');
  const what = [named, subjects].filter(Boolean).join(' of ') || 'everything';
  const isNamed = nodeNames.length === nodeIds.length && nodeIds.length <= NAMES_MAX;
  const nodes = isNamed ? nodeNames.join(', ') : formatPlural(nodeIds.length, 'node');
  const played = roles.join(' or ');
  const players = [nodes || (played && 'nodes'), played]
    .filter((part) => part !== '')
    .join(' with service ');
  const where = [players, group].filter((part) => part !== '').join(' in ');
  const bad = SEVERITIES.filter((severity) => severities.includes(severity)).join(' or ');
  return `${what}${where === '' ? '' : ` on ${where}`}${bad === '' ? '' : `, ${bad} only`}`;
}

const NAMES_MAX = 3;
const KIND_WORDS = { node: 'node alerts', check: 'checks', external: 'external alerts' };
