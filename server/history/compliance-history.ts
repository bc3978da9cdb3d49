import type { PastCompliance, PastStanding } from '@/common/admin/history-view';
import {
  byLeastCompliant,
  NO_RULES,
  RESULTS_VALID_MS,
  RULE_STATUSES,
  type RuleCounts,
  type RuleStatusName,
  sumOfRules,
  WAIVABLE_STATES,
} from '@/common/compliance/compliance-view';
import type { SnapshotEntries } from '@/common/fleet/node-snapshot';
import { withTitles } from '@/server/compliance/rule-title-queries';
import { findWaiversAt, type Waived } from '@/server/compliance/waiver-store';
import type { Sql } from '@/server/db/database';
import { findStatusesAt } from '@/server/fleet/nodes/node-event-store';
import { findSnapshots } from './snapshot-store';

/** The rule status of all nodes at a past time. */
export async function rulesAt(
  sql: Sql,
  atMs: number,
): Promise<Pick<PastCompliance, 'counts' | 'rows'>> {
  const statuses = await findStatusesAt(sql, atMs);
  const earlier = await findStatusesAt(sql, atMs - RESULTS_VALID_MS);
  const waivers = await findWaiversAt(sql, new Date(atMs));
  const groups = waivers.some(({ group }) => group !== '')
    ? await findSnapshots(sql, 'groups', atMs)
    : undefined;
  const counts = new Map<string, Record<RuleStatusName, number>>();
  for (const [nodeId, { entries }] of await findSnapshots(sql, 'rules', atMs)) {
    const hasReported = reported(statuses.get(nodeId)) || earlier.get(nodeId) === 'live';
    const own = waivers.filter((one) => isOn(one, nodeId, groups?.get(nodeId)?.entries));
    for (const [key, state] of entries) {
      const ofRule = counts.get(key) ?? { ...NO_RULES };
      counts.set(key, ofRule);
      const isWaived = () => own.some((one) => isFor(one, key));
      ofRule[statusOf(state, hasReported, isWaived)] += 1;
    }
  }
  const rows = [...counts].map(([key, counts]: [string, RuleCounts]) => {
    return { ...placeOf(key), counts };
  });
  return { counts: sumOfRules(rows), rows: await withTitles(sql, rows.sort(byLeastCompliant)) };
}

/** For periods without a running server, the last report applies. */
function reported(status: PastStanding | undefined): boolean {
  return status === undefined || status === 'live' || status === 'unwatched';
}

function statusOf(state: string, hasReported: boolean, isWaived: () => boolean): RuleStatusName {
  if (state === 'not-eligible') return state;
  if (!hasReported) return 'no-report';
  if (WAIVABLE_STATES.some((one) => one === state) && isWaived()) return 'waived';
  return RULE_STATUSES.find((one) => one === state) ?? 'unknown';
}

function isOn(waived: Waived, nodeId: string, groups: SnapshotEntries | undefined): boolean {
  const isInGroup = waived.group === '' || groups?.has(waived.group) === true;
  return ['', nodeId].includes(waived.nodeId) && isInGroup;
}

function isFor(waived: Waived, key: string): boolean {
  const { rules, rule } = placeOf(key);
  return waived.rules === rules && ['', rule].includes(waived.rule);
}

/** `linux.passwd rights` is the rule `rights` of the file `linux.passwd`. */
function placeOf(key: string): { readonly rules: string; readonly rule: string } {
  const end = key.indexOf(' ');
  return { rules: key.slice(0, end), rule: key.slice(end + 1) };
}
