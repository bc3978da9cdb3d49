import type { AlertMatcher } from '@/common/alerting/alert-matcher';
import type { ScheduleSpan } from '@/common/alerting/engine/notification-schedule';
import type { SilenceSpan } from '@/common/alerting/engine/silence-calendar';
import type { RouteRow, RouteWeek } from '@/common/alerting/route-view';
import { formatCount, formatPlural, formatSeconds } from '@/common/base/format';
import { isKnownTimeZone } from '@/common/base/time-zone';
import { momentText } from '../../_components/span-text';

/** The alert that the week is computed for. */
export interface Scope {
  readonly node: string;
  readonly group: string;
  readonly check: string;
  readonly item: string;
  readonly down: boolean;
}

/** Nobody is notified, and no silence asks for that. */
export function isGap({ recipients, isSilenced }: ScheduleSpan): boolean {
  return recipients.length === 0 && !isSilenced;
}

export function gapWarnings({ days, timeZone }: RouteWeek, severity: string): string[] {
  const gaps = days.flatMap(({ spans }) => spans.filter(isGap));
  const minutes = Math.ceil(gaps.reduce((sum, gap) => sum + gap.endMs - gap.startMs, 0) / 60_000);
  if (minutes === 0) return [];
  const isAlways = days.every(({ spans }) => spans.every(isGap));
  const [hours, rest] = [Math.floor(minutes / 60), minutes % 60];
  const length = [hours > 0 && `${hours} h`, rest > 0 && `${rest} min`].filter(Boolean).join(' ');
  const first = momentText(gaps[0]?.startMs ?? 0, timeZone);
  const when = isAlways ? 'in these seven days' : `for ${length} in total, first on ${first}`;
  return [`Nobody is notified of ${severity} alerts ${when}.`];
}

/** `Mon 4 Jan` */
export function dayText(atMs: number, timeZone: string): string {
  return momentText(atMs, timeZone).slice(0, -6);
}

/** `07:00–22:00`, `22:00–24:00`, `All day` */
export function hoursOf(span: SilenceSpan, day: SilenceSpan, timeZone: string): string {
  const timeOf = (atMs: number): string => momentText(atMs, timeZone).slice(-5);
  const isLast = span.endMs === day.endMs;
  if (isLast && span.startMs === day.startMs) return 'All day';
  return `${timeOf(span.startMs)}–${isLast ? '24:00' : timeOf(span.endMs)}`;
}

const DUTY_MARKS = { turn: '', override: ' (override)', cover: ' (covering)' } as const;

/** A line for each escalation step. */
export function recipientLines({
  recipients,
}: ScheduleSpan): readonly { readonly delay: string; readonly names: string }[] {
  return [...new Set(recipients.map(({ afterMs }) => afterMs))].map((afterMs) => ({
    delay: afterMs === 0 ? '' : `after ${formatSeconds(afterMs / 1_000)}: `,
    names: recipients
      .filter((one) => one.afterMs === afterMs)
      .map(({ name, duty }) => name + DUTY_MARKS[duty ?? 'turn'])
      .join(', '),
  }));
}

/** The given zones, those of the routes, and UTC. */
export function zonesOf(
  given: readonly (string | undefined)[],
  routes: readonly RouteRow[],
): string[] {
  const used = routes.flatMap(({ hours, steps }) => [hours, ...steps.map(({ rota }) => rota)]);
  const zones = [...given, ...used.map((one) => one?.timeZone), 'UTC'];
  return [...new Set(zones.flatMap((zone) => zone ?? []))].filter(isKnownTimeZone);
}

/** `db-1 and 4 more` */
export function nodeSetText({ nodeName, count }: RouteWeek['nodeSets'][number]): string {
  return count === 1 ? nodeName : `${nodeName} and ${formatCount(count - 1)} more`;
}

/** `any check on 40 of 45 nodes` */
export function scopeText(
  { group, check, item, down }: Scope,
  week: RouteWeek | undefined,
): string {
  const what = down ? 'node failure' : [item, check || 'any check'].filter(Boolean).join(' of ');
  const [shown] = week?.nodeSets ?? [];
  if (week === undefined || shown === undefined) return what;
  if (shown.count === 1) return `${what} on ${shown.nodeName}`;
  const share = shown.count < week.nodes ? `${formatCount(shown.count)} of` : 'all';
  return `${what} on ${share} ${formatPlural(week.nodes, 'node')}${group === '' ? '' : ` in ${group}`}`;
}

/** The routes for particular checks, items or kinds that the week does not use, with an example. */
export function otherRoutes(
  routes: readonly RouteRow[],
  week: RouteWeek | undefined,
): readonly { readonly label: string; readonly scope: Partial<Scope> }[] {
  const used = week?.days.flatMap(({ spans }) => spans.flatMap((span) => span.routes));
  return routes
    .filter(({ name, matcher }) => used?.includes(name) === false && isSpecific(matcher))
    .map(({ name, matcher }) => ({ label: name, scope: exampleOf(matcher) }));
}

function isOfChecks({ kinds }: AlertMatcher): boolean {
  return kinds.length === 0 || kinds.includes('check');
}

function isSpecific(matcher: AlertMatcher): boolean {
  return !isOfChecks(matcher) || matcher.checks.length > 0 || (matcher.items?.length ?? 0) > 0;
}

function exampleOf(matcher: AlertMatcher): Partial<Scope> {
  const { checks, items = [], kinds, nodeIds, group, severities } = matcher;
  const down = !isOfChecks(matcher) && kinds.includes('node');
  const check = checks[0] ?? (isOfChecks(matcher) || down ? '' : 'monitors.*');
  const severity = severities.at(-1);
  return {
    check,
    item: items[0] ?? '',
    down,
    node: nodeIds[0] ?? '',
    group,
    ...(severity && { severity }),
  };
}
