import type { Condition } from '@/common/alerting/alert';
import { checkOf, externalSubject } from '@/common/alerting/problem-sources';
import { clipped } from '@/common/base/text';
import { hashOfText } from '@/common/node/text-hash';
import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';
import { namesText } from '@/common/patching/patch-gaps';
import type { ProblemSource } from '@/server/platform/problem-source';
import { findRollbacks } from './rollout-store';
import { revertedChangesOf } from './rollout-view-queries';

/** A rollback is an event, so its alert resolves by itself. */
const ROLLBACK_ALERT_MS = 3_600_000;
/** The variant while no host has reported a remaining change. */
const COMPLETE = 'complete';
const REMAINING_CHANGES_SHOWN = 5;

/** An operator's own rollback alerts only if a change remains on a host. */
export const rollbackProblems: ProblemSource = {
  name: 'rollback',
  async list({ sql, nowMs, origin }) {
    const conditions: Condition[] = [];
    for (const rollout of await findRollbacks(sql, nowMs - ROLLBACK_ALERT_MS)) {
      const { scope, revision, reason, nodes, lookedMs } = rollout;
      const left = (await revertedChangesOf(sql, rollout)).filter(({ isLeft }) => isLeft);
      if (left.length === 0 && !nodes.some(({ state }) => state === 'failed')) continue;
      const more = left.slice(REMAINING_CHANGES_SHOWN);
      const title = titleOf(scope, revision, left.length > 0);
      const lines = [
        `${title}. ${reason}`,
        ...left
          .slice(0, REMAINING_CHANGES_SHOWN)
          .map(({ name, rule, text }) => `${name}: ${rule}: ${clipped(text, 400)}`),
        ...(more.length > 0 ? [`And ${more.length} more on ${namesText(hostsOf(more))}.`] : []),
      ];
      conditions.push({
        ...externalSubject(`rollback-${scope}-${revision}`, checkOf('rollback')),
        ...(origin !== '' && {
          link: `${origin}/packs/revisions?scope=${encodeURIComponent(scope)}`,
        }),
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
  recovery: async ({ variant }) =>
    variant === COMPLETE
      ? { text: 'The rollback is over, and no host has reported a remaining change.' }
      : undefined,
};

function titleOf(scope: string, revision: number, hasRemainingChanges: boolean): string {
  const where = scope === GLOBAL_SCOPE ? '' : ` of ${scope}`;
  const rest = hasRemainingChanges ? ', but some changes remain' : '';
  return `Revision ${revision}${where} was rolled back${rest}`;
}

function hostsOf(changes: readonly { readonly name: string }[]): string[] {
  return [...new Set(changes.map(({ name }) => name))].sort();
}
