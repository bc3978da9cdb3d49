import type { Severity } from '@/common/alerting/alert';
import type { AlertMatcher } from '@/common/alerting/alert-matcher';
import { RECURRENCE_PRESETS } from '@/common/alerting/engine/recurrence-presets';
import { type SilenceEdit, silenceEdit } from '@/common/alerting/silence';
import { DURATION_FORM, parseDuration } from '@/common/base/duration';
import { type ReadTime, readTime } from '@/common/base/read-time';
import { ITEMS_EXPECTED, itemsOf, namesOf, ROLES_EXPECTED } from './matcher-text';

export const REPEATS = [
  { value: 'never', label: 'never', rule: '' },
  { value: 'daily', label: 'every day', rule: RECURRENCE_PRESETS.daily },
  { value: 'workdays', label: 'on weekdays', rule: RECURRENCE_PRESETS.workdays },
  { value: 'weekly', label: 'every week', rule: RECURRENCE_PRESETS.weekly },
  { value: 'monthly', label: 'every month', rule: RECURRENCE_PRESETS.monthly },
  { value: 'rule', label: 'custom rule', rule: '' },
] as const;

export type Repeat = (typeof REPEATS)[number]['value'];

/** Form values as typed. */
export interface SilenceFields {
  readonly group: string;
  readonly nodes: readonly NamedNode[];
  /** `web.shop web.*` */
  readonly roles: string;
  /** `linux.memory linux.*` */
  readonly checks: string;
  /** One name per line. */
  readonly items: string;
  readonly severities: readonly Severity[];
  readonly isMaintenance: boolean;
  /** `2026-11-22T14:00` in the selected time zone; empty for now. */
  readonly starts: string;
  /** `2h` */
  readonly duration: string;
  readonly repeat: Repeat;
  /** Custom RFC 5545 recurrence rule. */
  readonly rule: string;
  readonly timeZone: string;
  readonly endsWhenWell: boolean;
  readonly reason: string;
  readonly ticket: string;
}

export interface NamedNode {
  readonly id: string;
  readonly name: string;
}

export type SilenceErrors = {
  readonly [Field in keyof SilenceFields]?: string | undefined;
};

/** Prefilled values. */
export interface SilenceStart {
  readonly nodes: readonly NamedNode[];
  readonly checks: readonly string[];
  readonly items?: readonly string[];
}

export function fieldsFor(start: SilenceStart | undefined, timeZone: string): SilenceFields {
  return {
    group: '',
    nodes: start?.nodes ?? [],
    roles: '',
    checks: start?.checks.join(' ') ?? '',
    items: start?.items?.join('\n') ?? '',
    severities: [],
    isMaintenance: false,
    starts: '',
    duration: '2h',
    repeat: 'never',
    rule: '',
    timeZone,
    endsWhenWell: false,
    reason: '',
    ticket: '',
  };
}

/**
 * Builds a silence from the form, with errors by field.
 * @param nowMs default start time
 */
export function silenceOf(
  fields: SilenceFields,
  nowMs: number,
): { readonly edit: SilenceEdit | undefined; readonly errors: SilenceErrors } {
  const startsMs = startOf(fields, nowMs);
  const read = silenceEdit.safeParse({
    kind: fields.isMaintenance ? 'maintenance' : 'silence',
    matcher: matcherOf(fields),
    reason: fields.reason,
    ticket: fields.ticket.trim(),
    startsMs: startsMs ?? 'no moment',
    durationMs: parseDuration(fields.duration),
    recurrence: recurrenceOf(fields),
    endsWhenWell: fields.endsWhenWell && fields.repeat === 'never',
  });
  if (read.success) return { edit: read.data, errors: {} };
  const wrong = read.error.issues.map(({ path }) => path.join('.'));
  const start: FieldError = { path: 'startsMs', field: 'starts', words: startProblem(fields) };
  const errors = [...FAULTS, start].filter(({ path }) => wrong.some((one) => one.startsWith(path)));
  return {
    edit: undefined,
    errors: Object.fromEntries(errors.map(({ field, words }) => [field, words])),
  };
}

/** Copies a silence for another scope. The form's node and check fields apply only to the first. */
export function relatedSilence(
  edit: SilenceEdit,
  { nodes, checks, items }: SilenceStart,
): SilenceEdit {
  const nodeIds = nodes.map(({ id }) => id);
  const { items: _, ...shared } = edit.matcher;
  return {
    ...edit,
    matcher: { ...shared, nodeIds, checks: [...checks], ...(items && { items: [...items] }) },
  };
}

interface FieldError {
  /** Path in the request payload. */
  readonly path: string;
  readonly field: keyof SilenceFields;
  readonly words: string;
}

const FAULTS: readonly FieldError[] = [
  { path: 'matcher.nodeIds', field: 'nodes', words: 'Too many nodes. Select a group instead.' },
  { path: 'matcher.roles', field: 'roles', words: ROLES_EXPECTED },
  { path: 'matcher.items', field: 'items', words: ITEMS_EXPECTED },
  {
    path: 'matcher.checks',
    field: 'checks',
    words: 'Enter checks such as linux.memory, or linux.* for all checks in a pack.',
  },
  {
    path: 'durationMs',
    field: 'duration',
    words: `Enter ${DURATION_FORM}, between one minute and one year.`,
  },
  {
    path: 'recurrence.rule',
    field: 'rule',
    words: 'Enter a rule such as FREQ=MONTHLY;BYDAY=2TU.',
  },
  { path: 'reason', field: 'reason', words: 'Enter a reason.' },
  {
    path: 'ticket',
    field: 'ticket',
    words: 'Enter a URL starting with https://, or leave empty.',
  },
];

type TimeFields = Pick<SilenceFields, 'starts' | 'repeat' | 'rule' | 'timeZone'>;

export function recurrenceOf({ repeat, rule, timeZone }: TimeFields): SilenceEdit['recurrence'] {
  if (repeat === 'never') return null;
  const known = REPEATS.find(({ value }) => value === repeat)?.rule ?? '';
  return { rule: repeat === 'rule' ? rule.trim() : known, timeZone: timeZone.trim() };
}

function matcherOf({
  group,
  nodes,
  roles,
  checks,
  items,
  severities,
}: SilenceFields): AlertMatcher {
  return {
    group: group.trim(),
    nodeIds: nodes.map(({ id }) => id),
    roles: namesOf(roles),
    checks: namesOf(checks),
    ...itemsOf(items),
    kinds: [],
    severities: [...severities],
  };
}

export function readStart({ starts, timeZone, repeat }: TimeFields): ReadTime {
  return readTime(starts, timeZone.trim(), repeat === 'never' ? 'shift' : 'refuse');
}

export function startOf(fields: TimeFields, nowMs: number): number | undefined {
  if (fields.starts === '') return nowMs;
  const { atMs, problem } = readStart(fields);
  return problem === undefined ? atMs : undefined;
}

/** Why `startOf` has no result. */
export function startProblem(fields: TimeFields): string {
  const { problem = 'expected a date after 1970' } = readStart(fields);
  return `Invalid start: ${problem}.`;
}
