import type { Clock } from '@/common/base/clock';
import type { PatchJob, PatchStatus, PatchStep } from '@/common/fleet/patch';
import type { RoleMap } from '@/common/patching/patch-order';
import type { PatchRun, StoredHost } from '@/common/patching/patch-run';
import type { Sql } from '@/server/db/database';
import type { HostClient } from './host-client';
import type { PatchData } from './patch-data';
import type { TurnMaintenance } from './turn-maintenance';

export interface TurnDeps {
  readonly database: Sql;
  readonly data: PatchData;
  readonly clock: Clock;
  readonly hosts: HostClient;
  readonly maintenance: TurnMaintenance;
}

/** What a step reads. It may be outdated by the time the step acts. */
export interface TurnContext {
  readonly run: PatchRun;
  readonly host: StoredHost;
  readonly roles: RoleMap;
  /** The IDs of the nodes that are out of service in any run. */
  readonly out: ReadonlySet<string>;
  /** Why no host may leave service now. */
  readonly hold: string | undefined;
  /** The server has just started, so an unreachable agent may be about to reconnect. */
  readonly isReconnecting: boolean;
  /**
   * Records that an installation, restart or reboot starts now.
   * @returns false if a cancel, stop, pause or freeze came first
   */
  commit(): Promise<boolean>;
}

/** A context with the host's own record. */
export type Step = TurnContext & { readonly status: PatchStatus };

export type HostChange = Partial<StoredHost>;

/** Includes the time, because a restored database may issue a run's number again. */
function turnId({ run }: TurnContext): string {
  return `${run.id}-${Math.round(run.createdMs).toString(36)}`;
}

export function hasTurn(step: Step): boolean {
  return step.status.turn?.id === turnId(step);
}

/** The ID of the job that belongs to the host's phase. */
export function jobId(context: TurnContext): string {
  const { state, attempt, nextStep } = context.host;
  const install = nextStep === 'restart' ? 'restart' : 'install';
  const names: Partial<Record<StoredHost['state'], string>> = {
    downloading: 'download',
    installing: install,
    rebooting: 'reboot',
  };
  return `${turnId(context)}-${attempt}-${names[state] ?? 'none'}`;
}

/** The phase's job, if the host has received it. */
export function phaseJob(step: Step): PatchJob | undefined {
  const job = step.status.turn?.job;
  return job?.id === jobId(step) ? job : undefined;
}

/** An agent upgrade interrupts no service. */
export function drains({ run }: TurnContext): boolean {
  return run.plan.updates.kind !== 'agent';
}

export function perform(hosts: HostClient, context: TurnContext, step: PatchStep): Promise<void> {
  const { run, host } = context;
  const task = { kind: 'patch', turn: turnId(context), step } as const;
  const by = `${run.author} (patch run ${run.id})`;
  return hosts.perform({ id: host.nodeId, name: host.name }, task, by);
}
