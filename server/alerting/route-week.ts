import type { Condition } from '@/common/alerting/alert';
import type { AlertSettings } from '@/common/alerting/engine/alert-settings';
import { compileMatcher, type Matches } from '@/common/alerting/engine/matcher';
import { scheduleOf } from '@/common/alerting/engine/notification-schedule';
import { externalSubject, sourcesMatching, traitsOf } from '@/common/alerting/problem-sources';
import type { RouteWeek, WeekRequest } from '@/common/alerting/route-view';
import { DAY_MS } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import { requireTimeZone } from '@/common/base/time-zone';
import { momentOf, wallTimeOf } from '@/common/base/zoned-time';
import { compileGroupSet } from '@/common/expression/group-set/group-set';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import type { Sql } from '@/server/db/database';
import { FleetNames } from '@/server/monitoring/fleet-name-queries';
import {
  findActiveNodes,
  findNodes,
  placeOf,
  type WatchedNode,
} from '@/server/monitoring/watched-node-queries';
import { readAlertSettings } from './alert-settings-store';
import { listChannels } from './channels/channel-store';

const NODE_SETS_MAX = 12;

/**
 * Who would be notified of an alert on each of seven days, with the current configuration.
 * @throws {AppError} NOT_FOUND for an unknown node or an empty group; INVALID for a time zone
 */
export async function readRouteWeek(
  sql: Sql,
  request: WeekRequest,
  nowMs: number,
): Promise<RouteWeek> {
  const { timeZone, week, check, item } = request;
  requireTimeZone(timeZone);
  const firstDay = Math.floor(wallTimeOf(nowMs, timeZone) / DAY_MS) + 7 * week;
  const midnightOf = (day: number): number => momentOf((firstDay + day) * DAY_MS, timeZone);
  const period = { startMs: midnightOf(0), endMs: midnightOf(7) };
  const settings = await readAlertSettings(sql, { name: '', url: null }, period.startMs);
  const names = new Map((await listChannels(sql)).map(({ id, name }) => [id, name]));
  const plain = conditionOf(request);
  const nodes = concernsNodes(request) ? await nodesOf(sql, request) : [];
  const sets = alikeSets(
    nodes.map((node) => ({ ...plain, ...placeOf(node) })),
    settings,
  );
  const condition = sets[0]?.[0] ?? plain;
  const spans = scheduleOf(condition, settings, names, period);
  return {
    timeZone,
    days: Array.from({ length: 7 }, (_, day) => {
      const [startMs, endMs] = [midnightOf(day), midnightOf(day + 1)];
      const own = spans
        .filter((span) => span.startMs < endMs && startMs < span.endMs)
        .map((span) => ({
          ...span,
          startMs: Math.max(startMs, span.startMs),
          endMs: Math.min(endMs, span.endMs),
        }));
      return { startMs, endMs, spans: own };
    }),
    nodeSets: sets.slice(0, NODE_SETS_MAX).map((set) => ({
      nodeId: set[0]?.nodeId ?? '',
      nodeName: set[0]?.nodeName ?? '',
      count: set.length,
    })),
    nodes: nodes.length,
    warnings: await new FleetNames(sql).unmatched({
      checks: check === undefined ? [] : [check],
      items: item === undefined ? [] : [item],
    }),
  };
}

function conditionOf({ severity, check, item, isNodeDown }: WeekRequest): Condition {
  const subject = { ...externalSubject('', ''), severity, sinceMs: 0, text: '' };
  if (isNodeDown) return { ...subject, kind: 'node', check: null };
  const kind = sourcesMatching(check ?? '').length > 0 ? 'external' : 'check';
  return { ...subject, kind, check: check ?? null, ...(item !== undefined && { item }) };
}

/** The alerts of monitors and of the server itself have no node. */
function concernsNodes({ check = '', nodeId, group }: WeekRequest): boolean {
  const [source] = sourcesMatching(check);
  if (source === undefined) return true;
  return traitsOf(source).mayNameNode === true && (nodeId !== undefined || group.trim() !== '');
}

async function nodesOf(sql: Sql, { nodeId, group }: WeekRequest): Promise<readonly WatchedNode[]> {
  const nodes = await (nodeId === undefined ? findActiveNodes(sql) : findNodes(sql, [nodeId]));
  if (nodeId !== undefined && nodes.length === 0)
    throw new AppError('NOT_FOUND', `Node ${nodeId} not found.`);
  if (group.trim() === '') return nodes;
  const isSelected = compileGroupSet(readGroupSet(group));
  const selected = nodes.filter(({ groups }) => isSelected(new Set(groups)));
  if (selected.length > 0) return selected;
  const who = nodeId === undefined ? 'No node is' : `${nodes[0]?.name} is not`;
  throw new AppError('NOT_FOUND', `${who} in ${group.trim()}.`);
}

/** Groups the nodes that the same routes and silences match, the largest set first. */
function alikeSets(
  conditions: readonly Condition[],
  { routes, silences }: AlertSettings,
): readonly (readonly Condition[])[] {
  const tests = [...routes, ...silences.filter(({ endedMs }) => endedMs === null)].flatMap(
    ({ matcher }): Matches[] => {
      try {
        return [compileMatcher(matcher)];
      } catch {
        return [];
      }
    },
  );
  const sets = new Map<string, Condition[]>();
  for (const one of conditions.toSorted((a, b) => a.nodeName.localeCompare(b.nodeName))) {
    const key = tests.map((matches) => Number(matches(one, one.severity))).join('');
    const set = sets.get(key) ?? [];
    set.push(one);
    sets.set(key, set);
  }
  return [...sets.values()].sort((one, other) => other.length - one.length);
}
