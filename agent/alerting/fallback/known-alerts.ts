import { z } from 'zod';
import { byWorst, type Condition, type Severity } from '@/common/alerting/alert';
import type { Incident } from '@/common/alerting/engine/incident';
import { maintenanceAt } from '@/common/alerting/engine/node-maintenance';
import { readCalendar } from '@/common/alerting/engine/silence-calendar';
import { SilenceWatch } from '@/common/alerting/engine/silence-watch';
import { type Suppression, suppressionText } from '@/common/alerting/engine/suppression';
import { titleOf } from '@/common/alerting/engine/title';
import { handlingOf } from '@/common/alerting/handling';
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
  const holdOf = silenceOf(known.silences, node.nowMs);
  const open = known.told.incidents.filter(({ closedMs }) => closedMs === null);
  const rows = open.map((incident) => rowOf(incident, known, node, holdOf));
  const keys = new Set(open.flatMap((one) => one.subjects.map(({ condition }) => condition.key)));
  const alone = node.wrong
    .filter(({ key }) => !keys.has(key))
    .flatMap((one) => unnotified(one, holdOf));
  return [...rows, ...alone].sort((one, other) => byWorst(one.severity, other.severity));
}

/** Most recently resolved first. */
export function closedRows(known: KnownAlerts, node: RequestedNode): readonly IncidentRow[] {
  return known.told.incidents
    .filter(({ closedMs }) => closedMs !== null)
    .map((incident) => rowOf(incident, known, node, () => null))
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

type HoldOf = (condition: Condition) => Suppression | null;

function silenceOf(silences: readonly Silence[], nowMs: number): HoldOf {
  const watch = new SilenceWatch(silences);
  watch.look(nowMs);
  return (condition) => {
    const held = watch.matchingSilence(condition);
    if (held === undefined) return null;
    const { id: silenceId, kind, createdBy: who, reason } = held.silence;
    return { by: 'silence', silenceId, kind, who, reason, untilMs: held.untilMs };
  };
}

function rowOf(
  incident: Incident,
  { told }: KnownAlerts,
  { metadata }: RequestedNode,
  holdOf: HoldOf,
): IncidentRow {
  const { id, title, severity, openedMs, closedMs, ack, subjects } = incident;
  const open = subjects.filter(({ condition }) => condition.severity !== 'ok');
  const worst = subjects.map((one) => one.worst).sort(byWorst)[0] ?? 'unknown';
  const checks = new Set(subjects.map(({ condition }) => condition.check));
  const holds = open.map(({ condition }) => holdOf(condition));
  const hold = holds.includes(null) ? null : (holds[0] ?? null);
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
    open: open.length,
    subjects: subjects.length,
    ...(closedMs !== null && subjects.some(({ isGone }) => isGone) && { isGone: true }),
    node: { id: metadata.id, name: metadata.name },
    check: checks.size === 1 ? ([...checks][0] ?? null) : null,
    ...statusOf(ack !== null, hold),
    ...(closedMs !== null && { handling: null }),
    toldMs: notifiedMs.length === 0 ? null : Math.max(...notifiedMs),
  };
}

/** A problem that has not lasted long enough for a notification. */
function unnotified(condition: Condition, holdOf: HoldOf): readonly IncidentRow[] {
  const { severity, check, nodeId, nodeName, sinceMs, isFlapping } = condition;
  if (severity === 'ok') return [];
  const worst: Severity = severity;
  return [
    {
      id: '',
      title: titleOf([{ condition, severity, isFlapping }], 'now'),
      severity,
      worst,
      check,
      openedMs: sinceMs,
      closedMs: null,
      open: 1,
      subjects: 1,
      ack: null,
      toldMs: null,
      node: { id: nodeId ?? '', name: nodeName },
      ...statusOf(false, holdOf(condition)),
    },
  ];
}

function statusOf(
  isAcknowledged: boolean,
  hold: Suppression | null,
): Pick<IncidentRow, 'standing' | 'handling' | 'held'> {
  return {
    standing: isAcknowledged ? 'acknowledged' : hold === null ? 'needs-you' : 'held',
    handling: handlingOf(isAcknowledged, hold),
    held: hold === null ? '' : suppressionText(hold, (atMs) => formatExact(atMs, 'UTC')),
  };
}
