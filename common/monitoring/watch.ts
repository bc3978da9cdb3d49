import { z } from 'zod';
import { summary } from '@/common/base/definition-schema';
import { DAY_MS, parseConfiguredDuration } from '@/common/base/duration';
import { messageOf } from '@/common/base/errors';
import { coerceBoolean, coerceNumber } from '@/common/base/typed-values';
import { compileGroupSet } from '@/common/expression/group-set/group-set';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import { containerOf } from '@/common/fleet/log-source';
import { deadPattern } from './dead-patterns';
import { groupSetText } from './group-set-text';
import { logMatcher } from './log-matcher';

function duration(minSeconds: number) {
  return z.union([z.string(), z.number()]).refine((value) => {
    const ms = parseConfiguredDuration(value) ?? -1;
    return ms >= minSeconds * 1_000 && ms <= DAY_MS;
  }, `expected a duration from ${minSeconds}s to 1d, such as 5m`);
}

/** YAML parses `500` as a number. */
function text(form: z.ZodString) {
  return z.preprocess(
    (value: string | number) => (typeof value === 'number' ? String(value) : value),
    form,
  );
}

function list<Item extends z.ZodType>(item: Item, max = 50) {
  return z
    .array(item, 'expected a list, such as [a, b]')
    .max(max, `expected at most ${max} entries`)
    .default([]);
}

const names = (form: RegExp, message: string) =>
  list(text(z.string().max(200).regex(form, message)));

const pattern = text(
  z
    .string('expected text; quote a pattern that starts with [ or {')
    // A YAML block ends with a line break.
    .overwrite((source) => source.replace(/[\r\n]+$/, ''))
    .min(1, 'enter a pattern')
    .superRefine((source, context) => {
      try {
        logMatcher(source, false);
      } catch (error) {
        context.addIssue({ code: 'custom', message: messageOf(error), continue: false });
      }
    }),
);

const logWatch = z.strictObject({
  source: z
    .string()
    .max(500)
    .regex(
      /^(?:(?:\/(?!\.\.?\/)[^/*\p{Cc}]+)*\/(?!\.\.?$|.*\*\*)[^/\p{Cc}]+|\w[\w@.:-]*)$/u,
      'expected a systemd unit, container:NAME or an absolute path, with * only in the file name',
    )
    .refine((source) => containerOf(source) !== '', 'expected a name after container:'),
  pattern,
  exclude: list(pattern, 20),
  ignore_case: z.preprocess(coerceBoolean, z.boolean()).default(false),
  /** Matching lines within the window that raise the alert. */
  count: z
    .preprocess(coerceNumber, z.int('expected a whole number').min(1, 'expected at least 1'))
    .default(1),
  window: duration(30).default('5m'),
  /** The file is overwritten on purpose, so that is no gap. Agents before 0.3.0 reject the key. */
  allow_truncation: z.preprocess(coerceBoolean, z.boolean()).exactOptional(),
});

const runningWatch = z
  .strictObject({
    units: names(
      /^\w[\w.:\\-]*(?:@[\w:\\-][\w.:\\-]*)?$/,
      'expected a unit name such as cron or getty@tty1.service',
    ),
    processes: names(/^[^/*\p{Cc}]+$/u, 'expected a program name without a directory or wildcard'),
    /** Text within a command line. */
    commands: names(/^\S\P{Cc}*$/u, 'expected part of a command line, such as shop.jar'),
    containers: names(
      /^\w[\w.-]*(?:@[\w.:-]+)?$/,
      'expected a container name, such as web or web@alice',
    ),
    /** How long an item may be down, so that a restart does not alert. */
    for: duration(0).default('15s'),
  })
  .refine(
    ({ units, processes, commands, containers }) =>
      [units, processes, commands, containers].flat().length > 0,
    'enter at least one unit, process, command or container',
  );

/** A file in `watches/`: a log alert, or a list of what must be running. */
export const watch = z
  .strictObject({
    summary,
    severity: z.enum(['warning', 'critical']).default('critical'),
    if_group: groupSetText.default(''),
    /** Node IDs or names; empty for all nodes. */
    nodes: list(text(z.string().min(1).max(255)), 500),
    log: logWatch.exactOptional(),
    running: runningWatch.exactOptional(),
  })
  .refine(
    ({ log, running }) => (log === undefined) !== (running === undefined),
    'expected either log or running',
  );

/** A watch that is being saved. A file that can never alert still loads, and its check is unknown. */
export const enteredWatch = watch.superRefine(({ log }, context) => {
  const dead = log !== undefined && context.issues.length === 0 ? deadPattern(log) : undefined;
  if (dead?.isTotal)
    context.addIssue({ code: 'custom', path: ['log', dead.key], message: dead.message });
});

export type Watch = z.output<typeof watch>;
export type WatchInput = z.input<typeof watch>;
export type LogWatch = z.output<typeof logWatch>;
export type RunningWatch = z.output<typeof runningWatch>;

export interface WatchRow {
  readonly name: string;
  /** Null if the form cannot represent the file. */
  readonly definition: Watch | null;
  /** Doubtful patterns. Absent if there are none. */
  readonly warnings?: readonly string[];
}

export function isWatch(document: unknown): boolean {
  return 'log' in Object(document) || 'running' in Object(document);
}

/** @param names the node's ID and names */
export function watchAppliesTo(
  { if_group, nodes }: Watch,
  names: readonly string[],
  groups: ReadonlySet<string>,
): boolean {
  const isNamed = nodes.length === 0 || names.some((name) => nodes.includes(name));
  return isNamed && compileGroupSet(readGroupSet(if_group || '*'))(groups);
}
