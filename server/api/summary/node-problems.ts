import { isProblem } from '@/common/base/check-state';
import type { Clock } from '@/common/base/clock';
import { byHealth, needsAttention } from '@/common/base/health';
import { type CollectorView, type NodeRow, nodeStatus } from '@/common/fleet/node';
import { attentionOfNode } from '@/common/monitoring/attention';
import type { CheckRow } from '@/common/monitoring/check-view';
import type { NodeProblemRow, NodeProblems } from '@/common/monitoring/node-problem';
import type { Sql } from '@/server/db/database';
import type { NodeService } from '@/server/fleet/nodes/node-service';
import { findFailingChecks } from '@/server/monitoring/checks/check-list-queries';
import type { CollectorService } from '@/server/monitoring/collectors/collector-service';
import { asAgentStopped } from './agent-stop-text';
import { type AttributedRow, collectorOfResult, mergeCollectorFaults } from './collector-faults';
import {
  type Alerted,
  type FailingRule,
  findAlerted,
  findFailingRules,
} from './node-problem-queries';

export interface NodeProblemDeps {
  readonly database: Sql;
  readonly clock: Clock;
  readonly nodes: Pick<NodeService, 'find'>;
  readonly collectors: Pick<CollectorService, 'list'>;
}

const NOTHING = { check: null, sinceMs: null, handling: null, text: '' };

/**
 * Everything that is wrong with a node, worst first.
 * @throws {AppError} NOT_FOUND
 */
export async function problemsOfNode(deps: NodeProblemDeps, nodeId: string): Promise<NodeProblems> {
  const { database } = deps;
  const node = await deps.nodes.find(nodeId);
  const nowMs = deps.clock.wallMs();
  const alerted = await findAlerted(database, [nodeId]);
  const rules = await findFailingRules(database, nodeId, nowMs);
  const checks = await findFailingChecks(database, nodeId);
  const collectors = await deps.collectors.list(nodeId);
  const ofCollectors = collectors.flatMap((view) =>
    ofCollector(view, node).map((row) => ({ row, collector: view.collector })),
  );
  const reported = mergeCollectorFaults(
    [...checks.flatMap((check) => ofCheck(check, alerted)), ...ofCollectors],
    collectors,
  );
  const isOffline = nodeStatus(node, nowMs) !== 'live';
  const fresh = rules.filter(({ sinceMs }) => sinceMs !== null);
  const rows = [
    ...ofAgent(node, alerted, nowMs),
    ...alerted.filter(({ kind }) => kind === 'external').map(ofAlert),
    ...reported.map((row) => (isOffline ? { ...row, isOutdated: true } : row)),
    ...fresh.map(ofRule),
  ];
  return { rows: rows.sort(byUrgency), otherFailingRules: rules.length - fresh.length };
}

/** A rule raises no alert, so it follows the problems that do. */
function byUrgency(one: NodeProblemRow, other: NodeProblemRow): number {
  const tierOf = (row: NodeProblemRow): number => {
    if (row.isOutdated) return 3;
    if (!needsAttention(row)) return 2;
    return row.kind === 'rule' ? 1 : 0;
  };
  return (
    tierOf(one) - tierOf(other) || byHealth(one, other) || (other.sinceMs ?? 0) - (one.sinceMs ?? 0)
  );
}

function ofAgent(node: NodeRow, alerted: readonly Alerted[], nowMs: number): NodeProblemRow[] {
  const own = alerted.find(({ kind }) => kind === 'node');
  const alert = own?.alert;
  const path = `/nodes/${node.id}${node.deviceState ? '/history' : '/agent?part=cluster'}`;
  return attentionOfNode(node, nowMs)
    .filter(({ kind }) => kind !== 'collectors-failing')
    .map((item) => (own?.isAgentStopped ? asAgentStopped(item) : item))
    .map(({ kind, state, handling, text, sinceMs }) => {
      const row = { ...NOTHING, state, handling, sinceMs, path };
      if (kind === 'clock-skew') return { ...row, kind: 'node', title: `The ${text}` };
      return { ...row, kind: 'node', title: `${node.name} ${text}`, ...(alert && { alert }) };
    });
}

function ofAlert({ state, handling, text, sinceMs, alert }: Alerted): NodeProblemRow {
  const path = `/alerts/${alert.id}`;
  return { ...NOTHING, kind: 'alert', state, handling, title: text, sinceMs, path, alert };
}

/** One row for each failing item, or else one for the check. */
function ofCheck(row: CheckRow, alerted: readonly Alerted[]): AttributedRow[] {
  const { check, nodeId } = row;
  const own = alerted.filter((one) => one.kind === 'check' && one.check === check);
  const items = row.items?.filter(({ state }) => isProblem(state)) ?? [];
  const parts = items.length > 0 ? items : [{ ...row, name: undefined, canForget: false }];
  return parts.map((part) => {
    const { name, state, output, sinceMs, canForget } = part;
    const problem = own.find(({ item }) => item === name) ?? own.find(({ item }) => item === null);
    // A handled alert does not cover a state that has worsened since.
    const isCovered =
      problem !== undefined &&
      byHealth({ ...problem, handling: null }, { state, handling: null }) <= 0;
    const shown: NodeProblemRow = {
      ...{ kind: 'check', check, state, sinceMs, title: output || check, text: '' },
      handling: isCovered ? problem.handling : null,
      path: `/checks/${encodeURIComponent(check)}?node=${nodeId}`,
      ...(name !== undefined && { item: name }),
      ...(canForget && { canForget }),
      ...(row.traits && { traits: row.traits }),
      ...(problem && { alert: problem.alert }),
    };
    return { row: shown, collector: collectorOfResult(row.traits, part) };
  });
}

function ofCollector(view: CollectorView, node: NodeRow): NodeProblemRow[] {
  const { collector, pack, reason, fix, sinceMs } = view;
  const row = { ...NOTHING, kind: 'collector', sinceMs, text: fix } as const;
  const shown = { ...row, handling: node.maintenance && ('maintenance' as const) };
  const title = `Collector ${collector}: ${reason}`;
  if (view.state === 'missing-configuration')
    return [{ ...shown, state: 'needs-setup', title, path: `/packs/${encodeURIComponent(pack)}` }];
  if (view.state !== 'error') return [];
  return [{ ...shown, state: 'collector-failing', title, path: `/nodes/${node.id}/agent` }];
}

function ofRule({ rules, rule, title, text, sinceMs }: FailingRule): NodeProblemRow {
  const path = `/compliance/${encodeURIComponent(rules)}/${encodeURIComponent(rule)}`;
  const shown = { title: `Rule failing: ${title ?? rule}`, text: text ?? '', sinceMs, path };
  return { ...NOTHING, kind: 'rule', state: 'warning', ...shown };
}
