import type { Condition } from '@/common/alerting/alert';
import { checkOf, externalSubject } from '@/common/alerting/problem-sources';
import { grouped } from '@/common/base/grouped';
import { clipped } from '@/common/base/text';
import { hashOfText } from '@/common/node/text-hash';
import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';
import { namesText } from '@/common/patching/patch-gaps';
import type { Sql } from '@/server/db/database';
import type { ProblemContext, ProblemSource } from '@/server/platform/problem-source';
import { findPendingRollbacks, type PendingRollback } from './pending-rollback-queries';
import { findRollbacks, type StoredRollout } from './rollout-store';
import { reasonsOf, revertedChangesOf } from './rollout-view-queries';

/** A rollback is an event, so its alert resolves by itself. */
const ROLLBACK_ALERT_MS = 3_600_000;
/** The variant while no host has reported a remaining change. */
const COMPLETE = 'complete';
const REMAINING_CHANGES_SHOWN = 5;
/** An online node confirms a rollback within seconds, unless its rules have to wait. */
const CONFIRMATION_MS = 300_000;
const UNCONFIRMED = 'rollback-unconfirmed-';

/** An operator's own rollback alerts only if a host does not confirm it, or a change remains. */
export const rollbackProblems: ProblemSource = {
  name: 'rollback',
  async list({ sql, nowMs, origin, known }) {
    const pending = await findUnconfirmed(sql, nowMs);
    const conditions = unconfirmedProblems(pending, { nowMs, origin, known });
    for (const rollout of await findRollbacks(sql, nowMs - ROLLBACK_ALERT_MS)) {
      const { scope, revision, reason, nodes, lookedMs } = rollout;
      const left = (await revertedChangesOf(sql, rollout)).filter(({ isLeft }) => isLeft);
      if (left.length === 0 && !nodes.some(({ state }) => state === 'failed')) continue;
      const more = left.slice(REMAINING_CHANGES_SHOWN);
      const isConfirmed = !pending.some((one) => one.scope === scope && one.revision === revision);
      const verb = isConfirmed ? 'was rolled back' : 'is being rolled back';
      const rest = left.length > 0 ? ', but some changes remain' : '';
      const title = `Revision ${numberOf(rollout)} ${verb}${rest}`;
      const lines = [
        `${title}. ${reason}`,
        await originText(sql, rollout),
        ...left
          .slice(0, REMAINING_CHANGES_SHOWN)
          .map(({ name, rule, text }) => `${name}: ${rule}: ${clipped(text, 400)}`),
        ...(more.length > 0 ? [`And ${more.length} more on ${namesText(hostsOf(more))}.`] : []),
      ];
      conditions.push({
        ...subjectOf(`rollback-${scope}-${revision}`, scope, origin),
        severity: 'warning',
        sinceMs: lookedMs,
        title,
        text: lines.join('\n'),
        // A host that reports after the first notification causes another.
        variant: left.length > 0 ? hashOfText(hostsOf(left).join()) : COMPLETE,
      });
    }
    return conditions;
  },
  async recovery({ key, variant }, { sql, nowMs }) {
    const pending = await findPendingRollbacks(sql, nowMs);
    const isOwn = (one: PendingRollback): boolean => key.endsWith(`-${idOf(one)}`);
    if (pending.some((one) => one.reason !== '' && isOwn(one))) return undefined;
    if (key.includes(UNCONFIRMED))
      return { text: 'Every remaining host has confirmed the rollback.' };
    return variant === COMPLETE
      ? { text: 'The rollback is over, and no host has reported a remaining change.' }
      : undefined;
  },
};

async function originText(sql: Sql, { scope, revision, author }: StoredRollout): Promise<string> {
  const reason = (await reasonsOf(sql, scope)).get(revision) ?? '';
  return `Deployed by ${author}: ${clipped(reason, 200)}`;
}

async function findUnconfirmed(sql: Sql, nowMs: number): Promise<PendingRollback[]> {
  return (await findPendingRollbacks(sql, nowMs)).filter(
    ({ reason, isAwaited }) => reason !== '' && isAwaited,
  );
}

/** One problem for each rollback, from when a host is offline or late until all have confirmed it. */
function unconfirmedProblems(
  pending: readonly PendingRollback[],
  { nowMs, origin, known }: Omit<ProblemContext, 'sql'>,
): Condition[] {
  return [...grouped(pending, idOf)].flatMap(([id, nodes]): Condition[] => {
    const [first] = nodes;
    if (first === undefined) return [];
    const subject = subjectOf(UNCONFIRMED + id, first.scope, origin);
    const isLate = nowMs - first.stoppedMs >= CONFIRMATION_MS || known.has(subject.key);
    const overdue = nodes.filter(({ isLive }) => isLate || !isLive);
    if (overdue.length === 0) return [];
    const title = `Rollback of revision ${numberOf(first)} not confirmed on ${namesText(hostsOf(overdue))}`;
    const lines = [
      `${title}. The revision's changes may still be in effect there.`,
      ...overdue.slice(0, REMAINING_CHANGES_SHOWN).map(({ name, reason }) => `${name}: ${reason}`),
    ];
    const sinceMs = first.stoppedMs;
    return [{ ...subject, severity: 'warning', sinceMs, title, text: lines.join('\n') }];
  });
}

function subjectOf(id: string, scope: string, origin: string) {
  const link = `${origin}/deployments?scope=${encodeURIComponent(scope)}`;
  // Each has its own alert, so that its title and its recovery are its own.
  const causes = [`external:${id}`];
  return { ...externalSubject(id, checkOf('rollback')), causes, ...(origin !== '' && { link }) };
}

function idOf({ scope, revision }: PendingRollback): string {
  return `${scope}-${revision}`;
}

function numberOf({ scope, revision }: Pick<PendingRollback, 'scope' | 'revision'>): string {
  return `${revision}${scope === GLOBAL_SCOPE ? '' : ` of ${scope}`}`;
}

function hostsOf(changes: readonly { readonly name: string }[]): string[] {
  return [...new Set(changes.map(({ name }) => name))].sort();
}
