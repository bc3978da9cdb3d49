import { AppError } from '@/common/base/errors';
import { formatExact } from '@/common/base/format';
import type { Waiver } from '@/common/compliance/compliance-view';
import type { EvidenceNode, EvidencePage, EvidenceQuery } from '@/common/compliance/evidence';
import { parseGeneratorId } from '@/common/compliance/generator-id';
import { SNAPSHOT_RETENTION_MS } from '@/common/fleet/node-snapshot';
import { withTitles } from '@/server/compliance/rule-title-queries';
import { findWaivers, findWaiversAt } from '@/server/compliance/waiver-store';
import type { Sql } from '@/server/db/database';
import { resultsAt } from './compliance-history';
import {
  findCurrentResults,
  findLastEvents,
  findNodesAfter,
  type StoredNode,
} from './evidence-queries';
import { evaluateResults, type NodeResults, waiversOn } from './node-results';
import { firstSnapshotMs } from './snapshot-store';

/** Limits the size of a response, and how long the connection is held. */
const NODES_PER_PAGE = 100;

/** Revoked nodes and those awaiting approval are not part of the fleet. */
const IN_FLEET = ['active', 'quarantined'];

/** @throws {AppError} INVALID for a time outside the recorded history */
export async function evidencePage(
  sql: Sql,
  { atMs, group = '', after = '' }: EvidenceQuery,
  nowMs: number,
): Promise<EvidencePage> {
  if (atMs !== undefined) await requireRecorded(sql, atMs, nowMs);
  const stored = await findNodesAfter(sql, after, NODES_PER_PAGE);
  const [found, waivers] =
    atMs === undefined
      ? [await findCurrentResults(sql, stored, nowMs), await findWaivers(sql, nowMs)]
      : [await pastResults(sql, stored, atMs), await findWaiversAt(sql, atMs)];
  const nodes = found.filter(
    ({ admission, groups }) => IN_FLEET.includes(admission) && (!group || groups.includes(group)),
  );
  const applied = new Set(nodes.flatMap((node) => waiversOn(node, waivers)));
  return {
    atMs: atMs ?? nowMs,
    createdMs: nowMs,
    nodes: nodes.map((node) => evidenceOf(node, waivers)),
    waivers: await withTitles(
      sql,
      waivers.filter((one) => applied.has(one) && !parseGeneratorId(one.rules)),
    ),
    next: stored[NODES_PER_PAGE - 1]?.id ?? null,
  };
}

async function requireRecorded(sql: Sql, atMs: number, nowMs: number): Promise<void> {
  const firstMs = await firstSnapshotMs(sql);
  const fromMs = Math.max(firstMs ?? Number.POSITIVE_INFINITY, nowMs - SNAPSHOT_RETENTION_MS);
  if (atMs >= fromMs && atMs <= nowMs) return;
  const utc = (ms: number): string => formatExact(ms, 'UTC');
  const fix =
    firstMs === null
      ? 'History starts a minute after the first node reports.'
      : `Choose a time from ${utc(Math.ceil(fromMs / 1_000) * 1_000)} to ${utc(nowMs)}.`;
  throw new AppError('INVALID', `No results are recorded for ${utc(atMs)}. ${fix}`);
}

function evidenceOf(node: NodeResults, waivers: readonly Waiver[]): EvidenceNode {
  const { id, name, lastReportMs } = node;
  const results = evaluateResults(node, waivers).filter(({ rules }) => !parseGeneratorId(rules));
  return { id, name, lastReportMs, missing: missingOf(node, results.length), results };
}

function missingOf(
  { admission, hasReported }: NodeResults,
  count: number,
): EvidenceNode['missing'] {
  if (admission === 'quarantined') return admission;
  if (!hasReported) return 'not-reporting';
  return count === 0 ? 'no-results' : null;
}

/** Snapshots hold the states. Rule events add the evidence for as long as they are stored. */
async function pastResults(
  sql: Sql,
  stored: readonly StoredNode[],
  atMs: number,
): Promise<NodeResults[]> {
  const ids = stored.map(({ id }) => id);
  const recorded = await resultsAt(sql, atMs, ids);
  const keyOf = ({ rules, rule }: { rules: string; rule: string }): string => `${rules} ${rule}`;
  const events = new Map(
    (await findLastEvents(sql, ids, atMs)).map((one) => [`${one.nodeId} ${keyOf(one)}`, one]),
  );
  const rules = new Map(recorded.flatMap(({ results }) => results).map((one) => [keyOf(one), one]));
  const titles = new Map(
    (await withTitles(sql, [...rules.values()])).map((one) => [keyOf(one), one.title]),
  );
  const described = recorded.map((node) => ({
    ...node,
    results: node.results.map((result) => {
      const event = events.get(`${node.id} ${keyOf(result)}`);
      const details = event?.to === result.state && { sinceMs: event.atMs, evidence: event.text };
      return { ...result, ...details, title: titles.get(keyOf(result)) ?? result.rule };
    }),
  }));
  const unrecorded = stored
    .filter(({ id, enrolledAt }) => +enrolledAt <= atMs && !recorded.some((one) => one.id === id))
    .map((node) => ({ ...node, hasReported: true, lastReportMs: null, results: [] }));
  return [...described, ...unrecorded];
}
