import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { FleetSwitchView } from '@/common/compliance/fleet-pause';
import type { SwitchPosition } from '@/common/protocol/enforcement-config';
import type { Database } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import { authorise } from '@/server/platform/policy';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';
import { findSwitchView, lockSwitch, saveSwitch } from './switch-store';

export interface KillSwitchDeps {
  readonly database: Database;
  readonly audit: AuditService;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly entries: Pick<TimelineStore, 'add'>;
}

/** Pauses remediation on all nodes. Pausing is deliberately easier than resuming. */
export function killSwitch(deps: KillSwitchDeps) {
  const { database, clock } = deps;
  return {
    killSwitch: (): Promise<FleetSwitchView> => findSwitchView(database),

    /** During a pause, this updates its author and reason. */
    async pause(reason: string, by: Actor): Promise<void> {
      const pause = { by: by.user.name, reason, atMs: clock.wallMs() };
      await moveSwitch(deps, by, ({ serial }) => ({ serial, pause }));
    },

    /** @throws {AppError} FORBIDDEN without the grant `enforce`; CONFLICT without a pause */
    async resume(by: Actor): Promise<void> {
      const call = { path: 'compliance.resume', type: 'mutation' } as const;
      authorise({ role: 'operator', grant: 'enforce', proven: true }, by, call, clock.wallMs());
      await moveSwitch(deps, by, ({ serial, pause }) => {
        if (pause === null) throw new AppError('CONFLICT', 'The fleet is not paused.');
        return { serial, pause: null };
      });
    },
  };
}

/**
 * Saves a state with its audit entry, and publishes it to agents and pages.
 * @param decide returns the state and the serial to exceed, or nothing for no change
 */
export async function moveSwitch(
  { database, audit, bus, clock, entries }: KillSwitchDeps,
  by: Actor | 'server',
  decide: (present: SwitchPosition) => SwitchPosition | undefined,
): Promise<void> {
  const reported = await database.transaction(async (sql) => {
    const present = await lockSwitch(sql);
    const wanted = decide(present);
    if (wanted === undefined) return undefined;
    const { pause } = wanted;
    const atMs = clock.wallMs();
    // Time-based, so that it also exceeds serials lost in a database restore.
    await saveSwitch(sql, Math.max(wanted.serial + 1, Math.floor(atMs)), pause);
    if (pause === present.pause) return [];
    await audit.record(sql, {
      by,
      action: pause ? 'fleet.pause' : 'fleet.resume',
      target: 'fleet:all',
      targetName: 'all nodes',
      before: { pause: present.pause },
      after: { pause },
    });
    const actor = by === 'server' ? by : by.user.name;
    const kind = pause ? 'fleet-paused' : 'fleet-resumed';
    const text = pause
      ? `paused all changes by rules: ${pause.reason}`
      : 'resumed changes by rules';
    return entries.add(sql, [{ atMs, kind, nodeId: null, actor, text }]);
  });
  if (reported === undefined) return;
  bus.publish({ kind: 'enforcement' });
  bus.publish({ kind: 'rules', nodeId: '' });
  for (const entry of reported) bus.publish({ kind: 'timeline', entry });
}
