import type { Condition } from '@/common/alerting/alert';
import { checkOf, externalSubject, nameInCheck } from '@/common/alerting/problem-sources';
import { DAY_MS } from '@/common/base/duration';
import { namesText } from '@/common/patching/patch-gaps';
import type { ProblemSource } from '@/server/platform/problem-source';
import { findPendingSetups, findSetupOutcome, type PendingSetup } from './setup-queries';

/** One notice for the fleet about each detected service that has needed set-up for a day. */
export const setupProblems: ProblemSource = {
  name: 'setup',
  async list({ sql, nowMs, known }) {
    const listed = (await findPendingSetups(sql))
      .map(conditionOf)
      .filter(({ key, sinceMs }) => known.has(key) || nowMs - sinceMs >= DAY_MS);
    // A restart of the agent or the service must not end the notice, only to repeat it a day later.
    for (const open of known.values()) {
      if (listed.some(({ key }) => key === open.key)) continue;
      const outcome = await findSetupOutcome(sql, nameInCheck('setup', open.check));
      if (outcome === 'undecided') listed.push(open);
    }
    return listed;
  },
  async recovery({ check }, { sql }) {
    const pack = nameInCheck('setup', check);
    const isWorking = (await findSetupOutcome(sql, pack)) === 'working';
    return isWorking ? { text: `${pack} no longer needs set-up` } : undefined;
  },
};

function conditionOf({ pack, nodeNames, sinceMs, reason, fix }: PendingSetup): Condition {
  return {
    ...externalSubject(`setup-${pack}`, checkOf('setup', pack)),
    severity: 'warning',
    sinceMs,
    title: `${pack} is not fully monitored on ${namesText(nodeNames)}: it needs set-up`,
    text: `${reason.replace(/\.$/, '')}. ${fix}`.trim(),
  };
}
