import { z } from 'zod';
import { RECURRENCE_PRESETS } from '@/common/alerting/engine/recurrence-presets';
import { formatDuration, HOUR_MS, MINUTE_MS } from '@/common/base/duration';
import { formatPlural } from '@/common/base/format';
import { machineText } from '@/common/base/machine-text';
import { buildVersion } from '@/common/fleet/agent-build';
import { targetExpression } from '@/common/fleet/exec-view';
import {
  ignoredNames,
  type PackageChange,
  type StaleProgram,
  type UnappliedUpdate,
  updateSelection,
} from '@/common/fleet/patch';
import { timeWindow } from '@/common/packs/rollout-policy';

export const REBOOT_POLICIES = ['if-needed', 'always', 'never'] as const;

export const RESTART_POLICIES = ['if-needed', 'never'] as const;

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
  /** Restarts the services that use replaced files, unless the host reboots. */
  restart: z.enum(RESTART_POLICIES).default('if-needed'),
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
  'waiting' | TurnPhase | 'updated' | 'current' | 'skipped' | 'failed' | 'releasing' | 'released';

export function isInTurn(state: PatchHostState): state is TurnPhase {
  return (TURN_PHASES as readonly string[]).includes(state);
}

export interface StoredHost {
  readonly nodeId: string;
  readonly name: string;
  /** From 1, which is the canary; 0 for a host that is left out. */
  readonly wave: number;
  readonly state: PatchHostState;
  readonly sinceMs: number;
  /** What it waits for, or its result. */
  readonly reason: string;
  /** It has left service and its turn is not over. No other member of its roles starts. */
  readonly isOut: boolean;
  /** An installation may have begun, so it returns only after verification. */
  readonly isTouched?: boolean;
  /**
   * It is back in service during its turn. `verified`: it is as healthy as before, and waits.
   * `needed`: its role has no other member in service.
   */
  readonly serving?: 'verified' | 'needed' | null;
  /** It has been back in service, so the next change needs another drain. */
  readonly mustDrain?: boolean;
  /** The change that it performs or waits for. Default: `install`. */
  readonly nextStep?: 'install' | 'restart' | 'reboot';
  /** That change has been sent to the host, and cannot be cancelled. */
  readonly isStarted?: boolean;
  /** An operator retried it, so it continues in a run that is stopped or over. */
  readonly isRetrying?: boolean;
  /** Its turn ends without the installation. */
  readonly isAbandoned?: boolean;
  /** Its roles when its turn began. A broken service may remove a role from the host. */
  readonly roles: readonly string[];
  readonly attempt: number;
  readonly packages: readonly PackageChange[];
  /** Named packages that it does not have. Unset until it has looked. */
  readonly absent?: readonly string[];
  /** Selected updates that it did not install. Unset if its agent cannot check. */
  readonly unapplied?: readonly UnappliedUpdate[];
  /** Programs that still use replaced files. Unset if its agent cannot check. */
  readonly stale?: readonly StaleProgram[];
  /** The services that the run restarted. */
  readonly restarted?: readonly string[];
  readonly needsReboot: boolean;
  readonly wasRebooted: boolean;
  /** The boot in which the updates were installed. */
  readonly bootId: string;
  /** The end of the package manager's output. */
  readonly output: string;
}

export interface StoredHostRow extends Omit<StoredHost, 'packages' | 'output'> {
  readonly packageCount: number;
}

/** `incomplete`: its turn is over, but the selected updates are not all in effect. */
export type ShownHostState = PatchHostState | 'incomplete';

export interface PatchHost extends StoredHost {
  /** The status in the dashboard and the CLI. Unlike `state`, it can be `incomplete`. */
  readonly shownState: ShownHostState;
}

export interface PatchHostRow extends StoredHostRow, Pick<PatchHost, 'shownState'> {}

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
  /** The names of up to three hosts, failed ones first. */
  readonly hostNames: readonly string[];
  /** The start of a schedule's next window. */
  readonly nextMs: number | null;
  /** It is done or cancelled, and the selected updates are not in effect on all its hosts. */
  readonly isIncomplete: boolean;
  /** Its state is `running`, but a fleet pause or a change freeze lets no further change start. */
  readonly isPaused: boolean;
  /** What a schedule does that its author may not expect; absent if there is nothing. */
  readonly warnings?: readonly string[];
}

export interface PatchRunView extends PatchRunRow {
  /** Why the selected updates are not in effect everywhere, by host and package. */
  readonly gaps: readonly string[];
  readonly hosts: readonly PatchHostRow[];
}

/** A node's last reported updates. */
export interface PendingNode {
  readonly nodeId: string;
  readonly name: string;
  /** Null if unknown, as when outdated lists show none. */
  readonly pending: number | null;
  readonly security: number;
  /** Why the counts may be too low, with the fix; otherwise empty. */
  readonly uncertainty: string;
  /** Held packages with a security update. */
  readonly held: readonly string[];
  /** The age of its package lists; null if unknown. */
  readonly listAgeMs: number | null;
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
  /** The age of the package lists behind them; null if unknown. */
  readonly listAgeMs: number | null;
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
export function countsText(counts: Readonly<Record<string, number>>): string {
  return Object.entries(counts)
    .map(([state, count]) => `${count} ${state.replace('-', ' ')}`)
    .join(', ');
}

/** For lists. The counts of an incomplete run include hosts with gaps as updated or current. */
export function hostsText({
  state,
  counts,
  isIncomplete,
}: Pick<PatchRunRow, 'state' | 'counts' | 'isIncomplete'>): string {
  if (state !== 'done' || !isIncomplete) return countsText(counts);
  return formatPlural(
    Object.values(counts).reduce((sum, count) => sum + count, 0),
    'host',
  );
}

/** `web-1, web-2, web-3 and 4 more` */
export function hostNamesText({
  hostNames,
  counts,
}: Pick<PatchRunRow, 'hostNames' | 'counts'>): string {
  const more = Object.values(counts).reduce((sum, count) => sum + count, 0) - hostNames.length;
  return hostNames.join(', ') + (more > 0 ? ` and ${more} more` : '');
}

export function isSchedule({ plan, scheduleId }: PatchRun): boolean {
  return plan.window !== null && scheduleId === null;
}

export function runTitle(run: PatchRun): string {
  return `${isSchedule(run) ? 'Schedule' : 'Patch run'} ${run.id}`;
}

/** `Installs security updates on web; reboots if needed.` */
export function planText({ updates, targets, reboot, restart }: PatchPlan): string {
  const reboots = {
    'if-needed': 'reboots if needed',
    always: 'always reboots',
    never: 'never reboots',
  };
  const where = targets === '*' ? 'all nodes' : targets;
  const restarts = restart === 'never' ? '; never restarts services' : '';
  const how = updates.kind === 'agent' ? '' : `; ${reboots[reboot]}${restarts}`;
  return `Installs ${updatesText(updates)} on ${where}${how}.`;
}

export function windowText({ durationMs, recurrence }: NonNullable<PatchPlan['window']>): string {
  const length = `for ${formatDuration(durationMs)}`;
  if (recurrence === null) return `${length}, once`;
  const { rule, timeZone } = recurrence;
  const [name = rule] = Object.entries(RECURRENCE_PRESETS).find(([, one]) => one === rule) ?? [];
  return `${length}, repeating ${name === 'workdays' ? 'on workdays' : name} in ${timeZone}`;
}

/** Where a failed host is: `was not changed` */
export function failedStatusText(
  host: Pick<StoredHost, 'isOut' | 'isTouched' | 'serving'>,
): string {
  const turn = 'keeps its turn until you retry or release it';
  if (!host.isOut) return 'was not changed';
  if (!host.isTouched) return 'was not changed, and returns to service';
  if (!host.serving) return `is out of service and ${turn}`;
  const why = host.serving === 'needed' ? ' while its role has no other healthy member' : '';
  return `is back in service${why}, and ${turn}`;
}

/** `3`, or with outdated lists `at least 3` or `unknown` */
export function pendingText(
  node: Pick<PendingNode, 'pending' | 'security' | 'uncertainty'>,
  kind: 'pending' | 'security',
): string {
  const count = node.pending === null ? null : node[kind];
  if (node.uncertainty === '') return String(count ?? 'unknown');
  return count ? `at least ${count}` : 'unknown';
}

/** Held security updates, and why the counts may be too low. */
export function pendingNote({
  held,
  uncertainty,
}: Pick<PendingNode, 'held' | 'uncertainty'>): string {
  return [held.length === 0 ? '' : `held: ${held.join(', ')}`, uncertainty]
    .filter(Boolean)
    .join('; ');
}

export function waveText(wave: number): string {
  if (wave === 0) return 'left out';
  return wave === 1 ? '1 (canary)' : String(wave);
}

export function changeText({ name, from, to }: PackageChange): string {
  return `${name} ${from === '' ? '(new)' : from} → ${to}`;
}
