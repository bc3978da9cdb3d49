import { DURATION_FORM, parseDuration } from '@/common/base/duration';
import { PARALLEL_MAX, type PatchPlan, patchPlan } from '@/common/patching/patch-run';
import {
  recurrenceOf,
  type SilenceFields,
  startOf,
  startProblem,
} from '../../alerts/_components/silence-form';

export const KINDS = [
  { value: 'security', label: 'Security updates' },
  { value: 'all', label: 'All updates' },
  { value: 'packages', label: 'Named packages' },
  { value: 'agent', label: 'The OpsBro agent' },
] as const;

/** Form values as typed. */
export interface PatchFields
  extends Pick<SilenceFields, 'starts' | 'duration' | 'repeat' | 'rule' | 'timeZone'> {
  readonly targets: string;
  readonly kind: (typeof KINDS)[number]['value'];
  readonly packages: string;
  readonly version: string;
  readonly reboot: PatchPlan['reboot'];
  readonly restart: PatchPlan['restart'];
  readonly hasWindow: boolean;
  readonly canary: string;
  readonly parallel: string;
  readonly drain: string;
  readonly hold: string;
  readonly timeout: string;
  readonly installTimeout: string;
  readonly ignore: string;
}

export type PatchErrors = { readonly [Field in keyof PatchFields]?: string };

export const DEFAULT_FIELDS: PatchFields = {
  targets: '*',
  kind: 'security',
  packages: '',
  version: '',
  reboot: 'if-needed',
  hasWindow: false,
  starts: '',
  duration: '4h',
  repeat: 'weekly',
  rule: '',
  timeZone: 'UTC',
  canary: '',
  parallel: '1',
  drain: '30s',
  hold: '1m',
  timeout: '10m',
  installTimeout: '1h',
  restart: 'if-needed',
  ignore: '',
};

const ERRORS: readonly (readonly [path: string, field: keyof PatchFields, text?: string])[] = [
  ['targets', 'targets', 'Enter groups, or * for all nodes.'],
  ['updates.packages', 'packages', 'Enter up to 200 package names, such as openssl.'],
  ['updates.version', 'version', 'Select a published build.'],
  ['canary', 'canary', 'Enter the name of a node.'],
  ['parallel', 'parallel', `Enter a number from 1 to ${PARALLEL_MAX}.`],
  ['ignore', 'ignore', 'Enter names such as linux.cpu, or linux.* for a whole pack.'],
  ['drainMs', 'drain', `Enter ${DURATION_FORM}, up to one hour.`],
  ['holdMs', 'hold', `Enter ${DURATION_FORM}, from one second to one hour.`],
  ['timeoutMs', 'timeout', `Enter ${DURATION_FORM}, from 10 seconds to 6 hours.`],
  ['installTimeoutMs', 'installTimeout', `Enter ${DURATION_FORM}, from 10 seconds to 12 hours.`],
  ['window.startsMs', 'starts'],
  ['window.durationMs', 'duration', `Enter ${DURATION_FORM}, from one minute to 90 days.`],
  ['window', 'rule'],
];

/** Builds a plan from the form, with errors by field. */
export function planOf(
  fields: PatchFields,
  nowMs: number,
): { readonly plan: PatchPlan | undefined; readonly errors: PatchErrors } {
  const { kind, version, reboot, restart } = fields;
  const window = {
    startsMs: startOf(fields, nowMs) ?? null,
    durationMs: durationOf(fields.duration),
    recurrence: recurrenceOf(fields),
  };
  const { data, error } = patchPlan.safeParse({
    targets: fields.targets.trim(),
    updates: {
      kind,
      ...(kind === 'packages' && { packages: wordsOf(fields.packages) }),
      ...(kind === 'agent' && { version }),
    },
    reboot: kind === 'agent' ? 'never' : reboot,
    restart,
    canary: fields.canary.trim(),
    parallel: Number(fields.parallel),
    ignore: wordsOf(fields.ignore),
    drainMs: durationOf(fields.drain),
    holdMs: durationOf(fields.hold),
    timeoutMs: durationOf(fields.timeout),
    installTimeoutMs: durationOf(fields.installTimeout),
    window: fields.hasWindow ? window : null,
  });
  const errors = (error?.issues ?? []).map(({ path, message }) => {
    const [, field = 'targets', text = message] =
      ERRORS.find(([at]) => path.join('.').startsWith(at)) ?? [];
    return [field, field === 'starts' ? startProblem(fields) : text];
  });
  return { plan: data, errors: Object.fromEntries(errors) };
}

/** Null, because the schema would replace undefined with its default. */
function durationOf(text: string): number | null {
  return text.trim() === '0' ? 0 : (parseDuration(text.trim()) ?? null);
}

function wordsOf(text: string): string[] {
  return text.split(/[\s,]+/).filter(Boolean);
}
