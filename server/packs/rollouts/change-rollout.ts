import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { revisionName } from '@/common/packs/revision-text';
import { isOpen } from '@/common/packs/rollout';
import type { SecretStore } from '@/server/access/secrets/secret-store';
import type { Database, Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import { revisionSubject } from '@/server/platform/timeline/subjects';
import type { TimelineService } from '@/server/platform/timeline/timeline-service';
import { authoriseRollout } from './authorise-rollout';
import { firstRevisionOf, lockOpenRollout, type StoredRollout, saveRollout } from './rollout-store';

export interface ChangeTools {
  readonly database: Database;
  readonly audit: AuditService;
  readonly timeline: TimelineService;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly secrets: SecretStore;
}

/** Timeline wording. */
const WORDS = {
  pause: 'paused',
  resume: 'resumed',
  abort: 'started the rollback of',
  finish: 'skipped the remaining waves of',
  approve: 'approved',
  edit: 'changed the waves of',
} as const;

export type RolloutAction = keyof typeof WORDS;

/** Computes the rollout's change within the transaction. */
export type MakeChange = (rollout: StoredRollout, sql: Sql) => Change | Promise<Change>;

type Change = Partial<Pick<StoredRollout, 'state' | 'reason' | 'plan'>>;

interface Asked {
  readonly scope: string;
  readonly act: RolloutAction;
  readonly by: Actor;
}

/**
 * Applies a user action to a scope's open rollout.
 * @throws {AppError} NOT_FOUND if there is none; FORBIDDEN for a token that may not control it
 */
export async function changeRollout(
  { database, audit, bus, timeline, clock }: ChangeTools,
  { scope, act, by }: Asked,
  make: MakeChange,
): Promise<void> {
  const changed = await database.transaction(async (sql) => {
    const before = await lockOpenRollout(sql, scope);
    if (before === undefined) {
      throw new AppError('NOT_FOUND', `No rollout is in progress for ${scope}.`);
    }
    await authoriseRollout(sql, before, by);
    const made = await make(before, sql);
    // An ended rollout keeps the time of its end.
    const lookedMs = isOpen(made.state ?? before.state) ? before.lookedMs : clock.wallMs();
    const after = { ...before, ...made, lookedMs };
    await saveRollout(sql, before, after);
    await audit.record(sql, {
      by,
      action: `rollout.${act}`,
      target: `packs:${scope}`,
      targetName: scope,
      before: { state: before.state, plan: before.plan },
      after: { state: after.state, plan: after.plan, revision: after.revision },
    });
    return after;
  });
  bus.publish({ kind: 'packs', scope });
  if (changed.state === 'undone') bus.publish({ kind: 'alerts', what: 'outside', id: '' });
  const text = `${WORDS[act]} revision ${changed.revision} of the packs for ${scope}`;
  const first = firstRevisionOf(changed);
  await timeline.record({
    kind: 'configuration-pushed',
    nodeId: null,
    actor: by.user.name,
    text,
    subject: revisionSubject(scope, first),
    summary: `${by.user.name} ${WORDS[act]} ${revisionName(scope, first)}`,
  });
}
