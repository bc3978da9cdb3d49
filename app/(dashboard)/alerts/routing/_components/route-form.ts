import type { Severity } from '@/common/alerting/alert';
import { DEFAULT_GROUP_WAIT_MS } from '@/common/alerting/alert-route';
import type { RouteHours } from '@/common/alerting/route-hours';
import { type RouteEdit, type RouteRow, routeEdit } from '@/common/alerting/route-view';
import { DURATION_FORM, parseDuration } from '@/common/base/duration';
import { isKnownTimeZone } from '@/common/base/time-zone';
import { durationText } from '../../_components/duration-text';
import { ITEMS_EXPECTED, itemsOf, namesOf, ROLES_EXPECTED } from '../../_components/matcher-text';
import { type RotaFields, rotaFieldsOf, rotaStepOf } from './rota-form';

/** Form values as typed. */
export interface RouteFields {
  readonly name: string;
  readonly group: string;
  /** `web.shop web.*` */
  readonly roles: string;
  /** `linux.memory linux.*` */
  readonly checks: string;
  /** One name per line. */
  readonly items: string;
  readonly severities: readonly Severity[];
  /** Null if the route is always active. */
  readonly hours: RouteHours | null;
  readonly goesOn: boolean;
  readonly steps: readonly StepFields[];
  readonly gather: string;
  readonly interval: string;
  /** Empty disables reminders. */
  readonly repeat: string;
}

export interface StepFields {
  /** A stable key while steps are added and removed. */
  readonly key: string;
  /** `15m` */
  readonly after: string;
  readonly channelIds: readonly string[];
  readonly rota?: RotaFields | undefined;
}

export interface RouteErrors {
  readonly name?: string;
  readonly roles?: string;
  readonly checks?: string;
  readonly items?: string;
  readonly hours?: string;
  readonly gather?: string;
  readonly interval?: string;
  readonly repeat?: string;
  /** By step key. */
  readonly steps: Readonly<Record<string, string>>;
}

export function routeFieldsOf(route: RouteRow | undefined, nowMs: number): RouteFields {
  const steps = route?.steps ?? [{ afterMs: 0, channelIds: [] }];
  return {
    name: route?.name ?? '',
    group: route?.matcher.group ?? '',
    roles: route?.matcher.roles.join(' ') ?? '',
    checks: route?.matcher.checks.join(' ') ?? '',
    items: route?.matcher.items?.join('\n') ?? '',
    severities: route?.matcher.severities ?? [],
    hours: route?.hours ?? null,
    goesOn: route?.goesOn ?? false,
    steps: steps.map((step, index) => ({
      key: String(index),
      after: durationText(step.afterMs),
      ...rotaFieldsOf(step, nowMs),
    })),
    gather: durationText(route?.gatherMs ?? DEFAULT_GROUP_WAIT_MS),
    interval: durationText(route?.intervalMs ?? 300_000),
    repeat: durationText(route?.repeatMs ?? 14_400_000),
  };
}

/**
 * Builds the request and validation errors from the form.
 * @param route the route being edited
 */
export function routeOf(
  fields: RouteFields,
  route: RouteRow | undefined,
): { readonly edit: RouteEdit | undefined; readonly errors: RouteErrors } {
  // The server keeps a stored rota unless the request removes it.
  const noRota = route?.steps.some(({ rota }) => rota !== undefined) && { rota: null };
  const read = routeEdit.safeParse({
    ...(route === undefined ? {} : { id: route.id }),
    name: fields.name,
    matcher: {
      // Preserve matcher fields that the form does not show.
      nodeIds: route?.matcher.nodeIds ?? [],
      kinds: route?.matcher.kinds ?? [],
      group: fields.group.trim(),
      roles: namesOf(fields.roles),
      checks: namesOf(fields.checks),
      ...itemsOf(fields.items),
      severities: [...fields.severities],
    },
    hours: fields.hours,
    goesOn: fields.goesOn,
    steps: fields.steps.map(({ after, channelIds, rota }) => ({
      afterMs: msOf(after),
      ...(rota === undefined
        ? { channelIds: [...channelIds], ...noRota }
        : rotaStepOf(channelIds, rota)),
    })),
    gatherMs: msOf(fields.gather),
    intervalMs: msOf(fields.interval),
    repeatMs: msOf(fields.repeat),
  });
  const wrong = read.error?.issues.map(({ path }) => path.join('.')) ?? [];
  if (!isPlaced(fields.hours)) wrong.push('hours');
  if (read.success && wrong.length === 0) return { edit: read.data, errors: { steps: {} } };
  return { edit: undefined, errors: errorsOf(fields.steps, wrong) };
}

function isPlaced(hours: RouteHours | null): boolean {
  return hours === null || isKnownTimeZone(hours.timeZone.trim());
}

/** @param wrong paths of the invalid fields */
function errorsOf(steps: readonly StepFields[], wrong: readonly string[]): RouteErrors {
  const has = (path: string) => wrong.some((one) => one.startsWith(path));
  return {
    ...(has('name') && { name: 'Enter a name of at most 64 characters.' }),
    ...(has('matcher.roles') && { roles: ROLES_EXPECTED }),
    ...(has('matcher.checks') && {
      checks: 'Enter checks such as linux.memory, or linux.* for all checks in a pack.',
    }),
    ...(has('matcher.items') && { items: ITEMS_EXPECTED }),
    ...(has('hours') && {
      hours: 'Enter a start time, an end time and a time zone such as Europe/Paris or UTC.',
    }),
    ...(has('gatherMs') && { gather: `Enter ${DURATION_FORM} (maximum: one day).` }),
    ...(has('intervalMs') && { interval: `Enter ${DURATION_FORM} (minimum: 10s).` }),
    ...(has('repeatMs') && {
      repeat: `Enter ${DURATION_FORM}, or leave empty to disable reminders.`,
    }),
    steps: stepErrors(steps, has),
  };
}

/** A draft route for testing, omitting incomplete fields. */
export function unfinished(
  fields: RouteFields,
  route: RouteRow | undefined,
): RouteEdit | undefined {
  const name = fields.name.trim() === '' ? 'New route' : fields.name;
  const steps = fields.steps.filter(({ channelIds }) => channelIds.length > 0);
  return routeOf({ ...fields, name, steps }, route).edit;
}

function stepErrors(steps: readonly StepFields[], has: (path: string) => boolean) {
  const entries = steps.map(({ key }, index) => {
    if (has(`steps.${index}.channelIds`)) return [key, 'Select at least one channel.'] as const;
    if (has(`steps.${index}.rota`))
      return [key, 'Enter a handover time and a time zone such as Europe/Paris or UTC.'] as const;
    return [key, has(`steps.${index}.afterMs`) ? `Enter ${DURATION_FORM}.` : ''] as const;
  });
  return Object.fromEntries(entries.filter(([, words]) => words !== ''));
}

/** Zero for empty input; NaN for an invalid duration. */
function msOf(text: string): number {
  return text.trim() === '' ? 0 : (parseDuration(text) ?? Number.NaN);
}
