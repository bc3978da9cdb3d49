import { isWorse, type Severity } from '@/common/alerting/alert';
import type { BacktestRequest } from '@/common/alerting/alert-query';
import { type BacktestProblem, problemsOf } from '@/common/alerting/engine/backtest-check';
import { countMessages } from '@/common/alerting/engine/backtest-messages';
import type { Backtest, PastAlerts } from '@/common/alerting/incident';
import type { Clock } from '@/common/base/clock';
import { DAY_MS } from '@/common/base/duration';
import { formatPlural } from '@/common/base/format';
import { scopeOfZone } from '@/common/packs/pack-revision';
import type { Database } from '@/server/db/database';
import type { SampleStore } from '@/server/metrics/storage/sample-store';
import { checkRow } from '@/server/monitoring/checks/check-row';
import { findWorstInstances } from '@/server/monitoring/checks/check-store';
import { findNodes, placeOf } from '@/server/monitoring/watched-node-queries';
import { readAlertSettings } from '../alert-settings-store';
import { listChannels } from '../channels/channel-store';
import { type BacktestSubject, findHistoricalConditions } from './historical-condition-queries';
import { createReplay } from './replay';

export interface BacktestDeps {
  readonly database: Database;
  readonly samples: Pick<SampleStore, 'samples' | 'range' | 'beginMs'>;
  readonly clock: Clock;
}

interface Span {
  readonly sinceMs: number;
  readonly untilMs: number;
}

const NODES_MAX = 2_000;
const ROWS_MAX = 200;
const WORST_MAX = 5;
const TICKS = 200;
/** The time budget. The result counts the skipped nodes. */
const WORK_MS = 5_000;

/**
 * Compares a check's alerts under current and proposed values by replaying stored samples through
 * its expressions, the check lifecycle and the alert engine.
 * @throws {AppError} INVALID for an invalid parameter value
 */
export async function backtest(deps: BacktestDeps, request: BacktestRequest): Promise<Backtest> {
  const { clock } = deps;
  const untilMs = clock.wallMs();
  const sinceMs = untilMs - request.days * DAY_MS;
  const past = await findCheckHistory(deps, request, sinceMs);
  const span = { sinceMs, untilMs };
  const isChanged = request.forMs !== undefined || Object.keys(request.parameters).length > 0;
  if (!isChanged) {
    const was = await summed(deps, past, span);
    return { ...span, nodes: past.length, was, would: null, notes: [] };
  }

  const replay = createReplay(deps, request, span);
  const endMs = clock.nowMs() + WORK_MS;
  const was: BacktestSubject[] = [];
  const would: BacktestSubject[] = [];
  const problems = new Map<string, number>();
  for (const one of past) {
    if (clock.nowMs() > endMs) break;
    const found = await replay(one);
    if ('problem' in found) {
      problems.set(found.problem, (problems.get(found.problem) ?? 0) + 1);
      continue;
    }
    was.push(one);
    would.push(found);
  }
  const late = past.length - was.length - [...problems.values()].reduce((sum, one) => sum + one, 0);
  const notes = [...problems].map(
    ([problem, nodes]) => `cannot backtest ${formatPlural(nodes, 'node')}: ${problem}`,
  );
  if (late > 0) notes.push(`${formatPlural(late, 'node')} skipped to limit the run time`);
  if (was.length === 0) {
    const all = await summed(deps, past, span);
    return { ...span, nodes: past.length, was: all, would: null, notes };
  }
  return {
    ...span,
    nodes: was.length,
    notes: [...notes, ...replay.notes()],
    was: await summed(deps, was, span),
    would: await summed(deps, would, span),
  };
}

/** A check's history by node, most problems first. */
async function findCheckHistory(
  { database }: BacktestDeps,
  { check, nodeId, group }: BacktestRequest,
  sinceMs: number,
): Promise<readonly BacktestSubject[]> {
  const rows = await findWorstInstances(database, check, nodeId ?? null, NODES_MAX);
  const checks = rows.map(checkRow);
  const nodes = await findNodes(
    database,
    checks.map((row) => row.nodeId),
  );
  const selected = nodes.filter(
    ({ groups, zone }) =>
      group === undefined || groups.includes(group) || group === scopeOfZone(zone || 'default'),
  );
  const places = new Map(selected.map((node) => [node.id, placeOf(node)]));
  const subjectOf = (id: string) => {
    const place = places.get(id);
    return place && ({ key: `check:${id}:${check}`, kind: 'check', ...place, check } as const);
  };
  const past = await findHistoricalConditions(database, checks, subjectOf, sinceMs);
  return past.toSorted((one, other) => other.conditions.length - one.conditions.length);
}

async function summed(
  { database }: BacktestDeps,
  past: readonly BacktestSubject[],
  { sinceMs, untilMs }: Span,
): Promise<PastAlerts> {
  const found = past.map(({ subject: { nodeId, nodeName }, conditions }) => {
    const problems = problemsOf(conditions);
    const lastedMs = problems.reduce((sum, { startMs, endMs }) => {
      return sum + (endMs ?? untilMs) - startMs;
    }, 0);
    return { id: nodeId ?? '', name: nodeName, problems, lastedMs };
  });
  const rows = found.flatMap(({ id, name, problems }) =>
    problems.map((problem) => ({ nodeId: id, nodeName: name, ...problem })),
  );
  const nodes = found
    .filter(({ problems }) => problems.length > 0)
    .map((node) => ({ ...node, problems: node.problems.length }));
  return {
    problems: rows.length,
    medianMs: medianOf(rows.map(({ startMs, endMs }) => (endMs ?? untilMs) - startMs)),
    ticks: ticksOf(rows, { sinceMs, untilMs }),
    rows: rows.sort((one, other) => other.startMs - one.startMs).slice(0, ROWS_MAX),
    nodes: nodes
      .sort((one, other) => other.problems - one.problems || other.lastedMs - one.lastedMs)
      .slice(0, WORST_MAX),
    messages: await messagesOf(database, past, untilMs),
  };
}

function medianOf(lengths: readonly number[]): number {
  const sorted = lengths.toSorted((one, other) => one - other);
  return sorted[Math.floor((sorted.length - 1) / 2)] ?? 0;
}

function ticksOf(problems: readonly BacktestProblem[], { sinceMs, untilMs }: Span) {
  const ticks = new Array<Severity | null>(TICKS).fill(null);
  const placeOf = (atMs: number) => Math.floor(((atMs - sinceMs) / (untilMs - sinceMs)) * TICKS);
  for (const { severity, startMs, endMs } of problems) {
    const last = Math.min(TICKS - 1, placeOf(endMs ?? untilMs));
    for (let at = Math.max(0, placeOf(startMs)); at <= last; at++) {
      if (isWorse(severity, ticks[at] ?? 'ok')) ticks[at] = severity;
    }
  }
  return ticks;
}

async function messagesOf(
  database: Database,
  past: readonly BacktestSubject[],
  untilMs: number,
): Promise<PastAlerts['messages']> {
  const settings = await readAlertSettings(database, { name: '', url: null }, untilMs);
  const conditions = past
    .flatMap((one) => one.conditions)
    .sort((one, other) => one.sinceMs - other.sinceMs);
  const sent = countMessages(conditions, settings, untilMs);
  if (sent === null) return null;
  const channels = await listChannels(database);
  return channels
    .flatMap(({ id, name }) => {
      const messages = sent.get(id) ?? 0;
      return messages === 0 ? [] : [{ channel: name, messages }];
    })
    .sort((one, other) => other.messages - one.messages);
}
