import { z } from 'zod';
import { RECURRENCE_PRESETS } from '@/common/alerting/engine/recurrence-presets';
import { AppError } from '@/common/base/errors';
import { requireTime } from '@/common/base/read-time';
import { requireTimeZone } from '@/common/base/time-zone';
import { selectionOf } from '@/common/fleet/patch';
import type { ValuesOf } from '@/common/node/cli/command';
import {
  PARALLEL_MAX,
  type PatchPlan,
  patchPlan,
  REBOOT_POLICIES,
  RESTART_POLICIES,
} from '@/common/patching/patch-run';
import { duration, flag, integerUpTo, repeated, text } from '../options';

export const PLAN_OPTIONS = {
  security: flag('Install security updates.'),
  all: flag('Install all updates.'),
  agent: text('version', 'Upgrade the agent to this published build.').optional(),
  reboot: z.enum(REBOOT_POLICIES).optional().describe('if-needed (the default), always or never.'),
  restart: z
    .enum(RESTART_POLICIES)
    .optional()
    .describe('Restart services that use replaced files: if-needed (the default) or never.'),
  allowDowntime: repeated('role', 'Role with one member that may be unavailable.').optional(),
  canary: text('node', 'First host. Default: the first with updates.').optional(),
  parallel: integerUpTo(PARALLEL_MAX, 'Hosts at a time after the canary. Default: 1.').optional(),
  ignore: repeated('name', 'Check, role or generator not to wait for.').optional(),
  drain: duration('Wait after a host has left DNS and generated files. Default: 30s.').optional(),
  hold: duration('Time that a host must stay healthy. Default: 1m.').optional(),
  timeout: duration('Limit for a reboot, for health and for other waits. Default: 10m.').optional(),
  installTimeout: duration('Limit for a download or installation. Default: 1h.').optional(),
  for: duration('Length of the window in which hosts may start.').optional(),
  from: text('time', 'Start of the window, such as "2027-01-03 22:00". Default: now.').optional(),
  repeat: text('rule', 'daily, workdays, weekly, monthly, or an RFC 5545 rule.').optional(),
  timeZone: text('zone', 'Time zone of the window. Default: UTC.').default('UTC'),
};

type Given = ValuesOf<typeof PLAN_OPTIONS> & {
  readonly targets: string;
  readonly packages: string[];
};

const OPTION_NAMES: Readonly<Record<string, string>> = {
  ignore: '--ignore',
  window: 'window',
  drainMs: '--drain',
  holdMs: '--hold',
  timeoutMs: '--timeout',
  installTimeoutMs: '--install-timeout',
};

/** @throws {AppError} INVALID with the option to correct */
export function planOf(given: Given, nowMs: number): PatchPlan {
  const { targets, agent: version, reboot, restart, canary, parallel, ignore } = given;
  const selection = selectionOf(given);
  const isAgentOnly = !given.security && !given.all && given.packages.length === 0;
  if (version === undefined ? selection === undefined : !isAgentOnly)
    throw new AppError('INVALID', 'Specify one of --security, --all, --agent or package names.');
  const { data, error } = patchPlan.safeParse({
    targets,
    reboot,
    restart,
    canary,
    parallel,
    ignore,
    downtimeRoles: given.allowDowntime,
    updates: selection ?? { kind: 'agent', version },
    drainMs: given.drain,
    holdMs: given.hold,
    timeoutMs: given.timeout,
    installTimeoutMs: given.installTimeout,
    window: windowOf(given, nowMs),
  });
  if (data !== undefined) return data;
  const [{ path = [], message = '' } = {}] = error.issues;
  const name = String(path[0]);
  const what =
    path[1] === 'packages' ? `package "${given.packages[Number(path[2])] ?? ''}"` : '--agent';
  const unit = name.endsWith('Ms') ? ' milliseconds' : '';
  throw new AppError(
    'INVALID',
    `Invalid ${name === 'updates' ? what : (OPTION_NAMES[name] ?? name)}: ${message}${unit}`,
  );
}

function windowOf(
  { for: durationMs, from, repeat, timeZone }: Given,
  nowMs: number,
): PatchPlan['window'] {
  requireTimeZone(timeZone);
  if (durationMs === undefined) {
    if (from === undefined && repeat === undefined) return null;
    throw new AppError('INVALID', 'A window needs its length, such as --for 4h.');
  }
  const presets: Readonly<Record<string, string>> = RECURRENCE_PRESETS;
  const recurrence = repeat === undefined ? null : { rule: presets[repeat] ?? repeat, timeZone };
  if (from === undefined) return { startsMs: nowMs, durationMs, recurrence };
  return { startsMs: requireTime('--from', from, timeZone), durationMs, recurrence };
}
