import { z } from 'zod';
import { formatDuration, HOUR_MS, MINUTE_MS } from '@/common/base/duration';
import { machineText } from '@/common/base/text';
import { buildVersion } from '@/common/fleet/agent-build';
import { targetExpression } from '@/common/fleet/exec-view';
import { ignoredNames, type PackageChange, updateSelection } from '@/common/fleet/patch';
import { timeWindow } from '@/common/packs/rollout-policy';

export const REBOOT_POLICIES = ['if-needed', 'always', 'never'] as const;

export const PARALLEL_MAX = 50;

const duration = (minMs: number, maxMs: number) => z.int().min(minMs).max(maxMs);

/** What a run changes, where, and how carefully. */
export const patchPlan = z.strictObject({
  /** A group expression. Also accepts `*`, `node::NAME` and `role::ROLE`. */
  targets: targetExpression,
  updates: z.discriminatedUnion('kind', [
    ...updateSelection.options,
    z.strictObject({ kind: z.literal('agent'), version: buildVersion }),
  ]),
  reboot: z.enum(REBOOT_POLICIES).default('if-needed'),
  /** The name of the first host. Empty selects one with pending updates. */
  canary: machineText(255).default(''),
  /** Hosts at a time after the canary. Two members of a role never share a wave. */
  parallel: z.int().min(1).max(PARALLEL_MAX).default(1),
  /** Roles with one member that may be unavailable during its turn. */
  downtimeRoles: z.array(machineText(200, 1)).max(500).default([]),
  /** Checks, roles and generators that the run does not wait for. */
  ignore: ignoredNames.default([]),
  /** The wait for open connections and DNS caches after a host has left. */
  drainMs: duration(0, HOUR_MS).default(30_000),
  /** How long a host must stay healthy before it returns. */
  holdMs: duration(1_000, HOUR_MS).default(MINUTE_MS),
  /** A longer download or installation stops the run. The package manager keeps running. */
  installTimeoutMs: duration(10_000, 12 * HOUR_MS).default(HOUR_MS),
  /** The limit for each other wait, such as for a reboot or for health. */
  timeoutMs: duration(10_000, 6 * HOUR_MS).default(10 * MINUTE_MS),
  /** Hosts start only within this window, which may recur. Null starts now. */
  window: timeWindow.nullable().default(null),
});

export type PatchPlan = z.infer<typeof patchPlan>;

/**
 * `scheduled`: starts a new run in each window. `stopped`: a host failed, and no other starts until
 * an operator resumes the run.
 */
export type PatchRunState = 'scheduled' | 'running' | 'stopped' | 'done' | 'cancelled';

/** The phases of a host's turn, in order. */
export const TURN_PHASES = [
  'downloading',
  'checking-roles',
  'draining',
  'installing',
  'rebooting',
  'verifying',
  'returning',
] as const;

export type TurnPhase = (typeof TURN_PHASES)[number];

/**
 * `current`: nothing to install. `releasing` and `released`: an operator returned a failed host to
 * service.
 */
export type PatchHostState =
  | 'waiting'
  | TurnPhase
  | 'updated'
  | 'current'
  | 'skipped'
  | 'failed'
  | 'releasing'
  | 'released';

export function isInTurn(state: PatchHostState): state is TurnPhase {
  return (TURN_PHASES as readonly string[]).includes(state);
}

export interface PatchHost {
  readonly nodeId: string;
  readonly name: string;
  /** From 1, which is the canary; 0 for a host that is left out. */
  readonly wave: number;
  readonly state: PatchHostState;
  readonly sinceMs: number;
  /** What it waits for, or its result. */
  readonly reason: string;
  /** Its turn has begun and it has not returned. No other member of its roles starts. */
  readonly isOut: boolean;
  /** An installation may have begun, so it returns only after verification. */
  readonly isTouched?: boolean;
  /** Its roles when its turn began. A broken service may remove a role from the host. */
  readonly roles: readonly string[];
  readonly attempt: number;
  readonly packages: readonly PackageChange[];
  /** Named packages that it does not have. Unset until it has looked. */
  readonly absent?: readonly string[];
  readonly needsReboot: boolean;
  readonly wasRebooted: boolean;
  /** The boot in which the updates were installed. */
  readonly bootId: string;
  /** The end of the package manager's output. */
  readonly output: string;
}

export interface PatchHostRow extends Omit<PatchHost, 'packages' | 'output'> {
  readonly packageCount: number;
}

export interface PatchRun {
  readonly id: number;
  readonly plan: PatchPlan;
  readonly state: PatchRunState;
  readonly reason: string;
  readonly author: string;
  readonly createdMs: number;
  readonly changedMs: number;
  /** The schedule that started it. */
  readonly scheduleId: number | null;
  /** The end of its window, or of a schedule's last used window. */
  readonly untilMs: number | null;
}

export interface PatchRunRow extends PatchRun {
  readonly counts: Readonly<Partial<Record<PatchHostState, number>>>;
  /** The start of a schedule's next window. */
  readonly nextMs: number | null;
}

export interface PatchRunView extends PatchRunRow {
  readonly hosts: readonly PatchHostRow[];
}

/** A node's last reported updates. */
export interface PendingNode {
  readonly nodeId: string;
  readonly name: string;
  /** Null if unknown. */
  readonly pending: number | null;
  readonly security: number;
  readonly needsReboot: boolean;
  readonly agentVersion: string;
}

export interface PreviewHost {
  readonly nodeId: string;
  readonly name: string;
  readonly wave: number;
  readonly roles: readonly string[];
  /** Names from the host's last report. The run refreshes the package lists first. */
  readonly packages: readonly string[];
  /** Why it is left out, or a warning. */
  readonly note: string;
}

export interface PatchPreview {
  /** In order. Hosts that are left out come last, with wave 0. */
  readonly hosts: readonly PreviewHost[];
  /** Roles with one member. Each must be in the plan's `downtimeRoles`. */
  readonly singleRoles: readonly string[];
  readonly warnings: readonly string[];
  /** The start of the first window; null without one. */
  readonly nextMs: number | null;
}

/** `security updates`, `openssl, nginx`, `agent 0.2.1` */
export function updatesText(updates: PatchPlan['updates']): string {
  if (updates.kind === 'agent') return `agent ${updates.version}`;
  return updates.kind === 'packages' ? updates.packages.join(', ') : `${updates.kind} updates`;
}

/** `2 updated, 1 failed` */
export function countsText(counts: PatchRunRow['counts']): string {
  return Object.entries(counts)
    .map(([state, count]) => `${count} ${state.replace('-', ' ')}`)
    .join(', ');
}

export function runTitle({ id, plan, scheduleId }: PatchRun): string {
  return `${plan.window !== null && scheduleId === null ? 'Schedule' : 'Patch run'} ${id}`;
}

/** `Installs security updates on web; reboots if needed.` */
export function planText({ updates, targets, reboot }: PatchPlan): string {
  const reboots = {
    'if-needed': 'reboots if needed',
    always: 'always reboots',
    never: 'never reboots',
  };
  const where = targets === '*' ? 'all nodes' : targets;
  return `Installs ${updatesText(updates)} on ${where}${updates.kind === 'agent' ? '' : `; ${reboots[reboot]}`}.`;
}

export function windowText({ durationMs, recurrence }: NonNullable<PatchPlan['window']>): string {
  const repeat =
    recurrence === null ? 'once' : `repeating ${recurrence.rule} in ${recurrence.timeZone}`;
  return `for ${formatDuration(durationMs)}, ${repeat}`;
}

export function waveText(wave: number): string {
  if (wave === 0) return 'left out';
  return wave === 1 ? '1 (canary)' : String(wave);
}

export function changeText({ name, from, to }: PackageChange): string {
  return `${name} ${from === '' ? '(new)' : from} → ${to}`;
}
