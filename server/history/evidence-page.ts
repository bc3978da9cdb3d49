import { AppError } from '@/common/base/errors';
import { formatExact } from '@/common/base/format';
import type { Waiver } from '@/common/compliance/compliance-view';
import type { EvidenceNode, EvidencePage, EvidenceQuery } from '@/common/compliance/evidence';
import { parseGeneratorId } from '@/common/compliance/generator-id';
import { SNAPSHOT_RETENTION_MS } from '@/common/fleet/node-snapshot';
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
  const current = await findCurrentResults(sql, stored, nowMs);
  const titles = new Map(
    current.flatMap(({ results }) => results.map((one) => [keyOf(one), one.title])),
  );
  const titled = <Row extends RuleKey>(row: Row) => ({
    ...row,
    title: titles.get(keyOf(row)) ?? row.rule,
  });
  const found =
    atMs === undefined
      ? current
      : (await pastResults(sql, stored, atMs)).map((node) => ({
          ...node,
          results: node.results.map(titled),
        }));
  const waivers = await (atMs === undefined ? findWaivers(sql, nowMs) : findWaiversAt(sql, atMs));
  const nodes = found.filter(
    ({ admission, groups }) => IN_FLEET.includes(admission) && (!group || groups.includes(group)),
  );
  const applied = new Set(nodes.flatMap((node) => waiversOn(node, waivers)));
  return {
    atMs: atMs ?? nowMs,
    createdMs: nowMs,
    nodes: nodes.map((node) => evidenceOf(node, waivers)),
    waivers: waivers.filter((one) => applied.has(one) && !parseGeneratorId(one.rules)).map(titled),
    next: stored[NODES_PER_PAGE - 1]?.id ?? null,
  };
}

type RuleKey = Pick<Waiver, 'rules' | 'rule'>;

function keyOf({ rules, rule }: RuleKey): string {
  return `${rules} ${rule}`;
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
  const events = new Map(
    (await findLastEvents(sql, ids, atMs)).map((one) => [`${one.nodeId} ${keyOf(one)}`, one]),
  );
  const described = recorded.map((node) => ({
    ...node,
    results: node.results.map((result) => {
      const event = events.get(`${node.id} ${keyOf(result)}`);
      const details = event?.to === result.state && { sinceMs: event.atMs, evidence: event.text };
      return { ...result, ...details };
    }),
  }));
  const unrecorded = stored
    .filter(({ id, enrolledAt }) => +enrolledAt <= atMs && !recorded.some((one) => one.id === id))
    .map((node) => ({ ...node, hasReported: true, lastReportMs: null, results: [] }));
  return [...described, ...unrecorded];
}
