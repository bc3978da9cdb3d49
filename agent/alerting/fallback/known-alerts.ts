import { z } from 'zod';
import { byWorst, type Condition, type Severity } from '@/common/alerting/alert';
import type { Incident } from '@/common/alerting/engine/incident';
import { maintenanceAt } from '@/common/alerting/engine/node-maintenance';
import { readCalendar } from '@/common/alerting/engine/silence-calendar';
import { SilenceWatch } from '@/common/alerting/engine/silence-watch';
import { suppressionText } from '@/common/alerting/engine/suppression';
import { titleOf } from '@/common/alerting/engine/title';
import type { IncidentRow } from '@/common/alerting/incident';
import type { Silence } from '@/common/alerting/silence';
import type { SilenceRow } from '@/common/alerting/silence-view';
import { formatExact } from '@/common/base/format';
import type { MemberView } from '@/common/fleet/member';
import type { NodeMaintenance } from '@/common/fleet/node';
import { pushedSilence } from '@/common/protocol/fallback-config';
import { savedAlerts } from '@/common/protocol/saved-alerts';

/** The agents' view of a node's alerts while its server is offline. */
export const knownAlerts = z.object({
  /** Sent and pending notifications. */
  told: savedAlerts,
  /** Silences that may suppress the node's alerts. */
  silences: z.array(pushedSilence),
});

export type KnownAlerts = z.infer<typeof knownAlerts>;

/** The node that an alert request refers to. */
export interface RequestedNode {
  readonly metadata: Pick<MemberView['metadata'], 'id' | 'name' | 'groups' | 'roles'>;
  /** The node's failing checks. */
  readonly wrong: readonly Condition[];
  readonly nowMs: number;
}

/** Most severe first. Problems without a notification have no number yet. */
export function openRows(known: KnownAlerts, node: RequestedNode): readonly IncidentRow[] {
  const heldBy = heldText(known.silences, node.nowMs);
  const open = known.told.incidents.filter(({ closedMs }) => closedMs === null);
  const rows = open.map((incident) => rowOf(incident, known, node, heldBy));
  const keys = new Set(open.flatMap((one) => one.subjects.map(({ condition }) => condition.key)));
  const alone = node.wrong
    .filter(({ key }) => !keys.has(key))
    .flatMap((one) => unnotified(one, heldBy));
  return [...rows, ...alone].sort((one, other) => byWorst(one.severity, other.severity));
}

/** Most recently resolved first. */
export function closedRows(known: KnownAlerts, node: RequestedNode): readonly IncidentRow[] {
  return known.told.incidents
    .filter(({ closedMs }) => closedMs !== null)
    .map((incident) => rowOf(incident, known, node, () => ''))
    .sort((one, other) => (other.closedMs ?? 0) - (one.closedMs ?? 0));
}

/** Active and scheduled silences that target only this node. */
export function silenceRows(known: KnownAlerts, node: RequestedNode): readonly SilenceRow[] {
  const { metadata, wrong, nowMs } = node;
  return known.silences.filter(isOf(metadata.id)).flatMap((silence): readonly SilenceRow[] => {
    const window = readCalendar(silence).next(nowMs);
    if (window === null || silence.endedMs !== null) return [];
    const watch = new SilenceWatch([silence]);
    watch.look(nowMs);
    const holding = wrong.filter(
      (condition) => watch.matchingSilence(condition) !== undefined,
    ).length;
    const state = window.startMs <= nowMs ? 'active' : 'coming';
    return [{ ...silence, state, window, holding, nodeNames: [metadata.name] }];
  });
}

export function maintenanceOf(known: KnownAlerts, node: RequestedNode): NodeMaintenance | null {
  const { id, groups, roles } = node.metadata;
  const played = new Map([[id, roles]]);
  return maintenanceAt(known.silences, played, node.nowMs)({ id, memberOf: groups });
}

function isOf(nodeId: string): (silence: Silence) => boolean {
  return ({ matcher: { nodeIds } }) => nodeIds.length === 1 && nodeIds[0] === nodeId;
}

type HeldText = (condition: Condition) => string;

function heldText(silences: readonly Silence[], nowMs: number): HeldText {
  const watch = new SilenceWatch(silences);
  watch.look(nowMs);
  return (condition) => {
    const held = watch.matchingSilence(condition);
    if (held === undefined) return '';
    const { id: silenceId, kind, createdBy: who, reason } = held.silence;
    const hold = { by: 'silence', silenceId, kind, who, reason, untilMs: held.untilMs } as const;
    return suppressionText(hold, (atMs) => formatExact(atMs, 'UTC'));
  };
}

function rowOf(
  incident: Incident,
  { told }: KnownAlerts,
  { metadata }: RequestedNode,
  heldBy: HeldText,
): IncidentRow {
  const { id, title, severity, openedMs, closedMs, ack, subjects } = incident;
  const open = subjects.filter(({ condition }) => condition.severity !== 'ok');
  const worst = subjects.map((one) => one.worst).sort(byWorst)[0] ?? 'unknown';
  const checks = new Set(subjects.map(({ condition }) => condition.check));
  const reasons = open.map(({ condition }) => heldBy(condition));
  const held = reasons.every((reason) => reason !== '') ? (reasons[0] ?? '') : '';
  const notifiedMs = told.told
    .filter(({ incidentId, isUndelivered }) => incidentId === id && !isUndelivered)
    .map((one) => one.lastMs);
  return {
    id,
    title,
    severity,
    worst,
    openedMs,
    closedMs,
    ack,
    held,
    open: open.length,
    subjects: subjects.length,
    ...(closedMs !== null && subjects.some(({ isGone }) => isGone) && { isGone: true }),
    node: { id: metadata.id, name: metadata.name },
    check: checks.size === 1 ? ([...checks][0] ?? null) : null,
    standing: statusOf(ack !== null, held),
    toldMs: notifiedMs.length === 0 ? null : Math.max(...notifiedMs),
  };
}

/** A problem that has not lasted long enough for a notification. */
function unnotified(condition: Condition, heldBy: HeldText): readonly IncidentRow[] {
  const { severity, check, nodeId, nodeName, sinceMs, isFlapping } = condition;
  if (severity === 'ok') return [];
  const held = heldBy(condition);
  const worst: Severity = severity;
  return [
    {
      id: '',
      title: titleOf([{ condition, severity, isFlapping }], 'now'),
      severity,
      worst,
      check,
      held,
      openedMs: sinceMs,
      closedMs: null,
      open: 1,
      subjects: 1,
      ack: null,
      toldMs: null,
      node: { id: nodeId ?? '', name: nodeName },
      standing: statusOf(false, held),
    },
  ];
}

function statusOf(isAcknowledged: boolean, held: string): IncidentRow['standing'] {
  if (isAcknowledged) return 'acknowledged';
  return held === '' ? 'needs-you' : 'held';
}
