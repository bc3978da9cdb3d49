import { isWorse, type Severity } from '@/common/alerting/alert';
import type { IncidentStatus } from '@/common/alerting/alert-query';
import type { Incident, IncidentSubject } from '@/common/alerting/engine/incident';
import { isIntentional, type Suppression } from '@/common/alerting/engine/suppression';
import type { Json } from '@/common/base/json';

/** A row of "AlertMember" as JSON, keyed by column name. */
export interface MemberRow {
  readonly incidentId: string;
  readonly key: string;
  readonly nodeId: string;
  readonly nodeName: string;
  readonly check: string;
  readonly severity: Severity | 'ok';
  readonly rank: number;
  readonly condition: unknown;
  readonly changedAt: string;
  readonly worst: Severity;
  readonly isGone: boolean;
  readonly hold: Suppression | null;
}

export type MemberId = Pick<MemberRow, 'incidentId' | 'key'>;

/** A row of "AlertIncident", without user decisions and notifications. */
export interface IncidentColumns {
  readonly id: string;
  readonly cause: string;
  readonly title: string;
  readonly severity: Severity | 'ok';
  readonly rank: number;
  readonly worst: Severity;
  readonly openedAt: string;
  readonly closedAt: string | null;
  readonly isSettled: boolean;
  readonly joinedAt: string;
  readonly waitingAt: string | null;
  readonly ack: Json;
  readonly standing: IncidentStatus;
  readonly hold: Suppression | null;
  readonly open: number;
  readonly members: number;
  readonly nodeId: string;
  readonly nodeName: string;
  readonly check: string;
}

/** Suppression reasons by subject key, for suppressed subjects only. */
export type Suppressions = ReadonlyMap<string, Suppression | null>;

const RANKS: Readonly<Record<Severity | 'ok', number>> = {
  critical: 0,
  warning: 1,
  unknown: 2,
  ok: 3,
};

interface Known {
  incident: Incident;
  readonly members: Map<string, { readonly subject: IncidentSubject; readonly hold: string }>;
}

/** Mirrors the stored non-final incidents, so that only differences are written. */
export class IncidentRecord {
  readonly #known = new Map<string, Known>();

  constructor(saved: readonly Incident[]) {
    for (const incident of saved) {
      const members = incident.subjects.map(
        (subject) => [subject.condition.key, { subject, hold: 'unknown' }] as const,
      );
      this.#known.set(incident.id, { incident, members: new Map(members) });
    }
  }

  find(incidentId: string): Incident | undefined {
    return this.#known.get(incidentId)?.incident;
  }

  /** @returns the changed rows, which are then considered written */
  changes(changed: readonly Incident[], holds: Suppressions) {
    const members: MemberRow[] = [];
    const incidents: IncidentColumns[] = [];
    const departed: MemberId[] = [];
    const changedIds = new Set<string>();
    for (const incident of changed) {
      changedIds.add(incident.id);
      const known = this.#known.get(incident.id);
      if (known === undefined) this.#known.set(incident.id, { incident, members: new Map() });
      else known.incident = incident;
    }
    for (const [id, known] of this.#known) {
      const rows = changedMembers(known, holds);
      members.push(...rows);
      if (changedIds.has(id)) departed.push(...takeDeparted(known));
      if (rows.length > 0 || changedIds.has(id)) incidents.push(columnsOf(known.incident, holds));
      if (known.incident.isSettled) this.#known.delete(id);
    }
    return { members, incidents, departed };
  }
}

function changedMembers({ incident, members }: Known, holds: Suppressions): MemberRow[] {
  return incident.subjects.flatMap((subject) => {
    const { key, severity } = subject.condition;
    const found = severity === 'ok' ? null : (holds.get(key) ?? null);
    const hold = JSON.stringify(found);
    const before = members.get(key);
    if (before?.hold === hold && isSame(before.subject, subject)) return [];
    members.set(key, { subject, hold });
    return [memberRow(incident.id, subject, found)];
  });
}

/** The stored members that have moved to another incident. */
function takeDeparted({ incident, members }: Known): MemberId[] {
  const keys = new Set(incident.subjects.map(({ condition }) => condition.key));
  const departed = [...members.keys()].filter((key) => !keys.has(key));
  for (const key of departed) members.delete(key);
  return departed.map((key) => ({ incidentId: incident.id, key }));
}

function isSame(one: IncidentSubject, other: IncidentSubject): boolean {
  return (
    one.condition.severity === other.condition.severity &&
    one.condition.text === other.condition.text &&
    one.condition.isFlapping === other.condition.isFlapping &&
    one.condition.isUnreachable === other.condition.isUnreachable &&
    one.condition.continuedItems?.length === other.condition.continuedItems?.length &&
    one.changedMs === other.changedMs &&
    one.worst === other.worst &&
    one.isGone === other.isGone
  );
}

function memberRow(
  incidentId: string,
  { condition, changedMs, worst, isGone }: IncidentSubject,
  hold: Suppression | null,
): MemberRow {
  const { key, nodeId, nodeName, check, severity } = condition;
  return {
    incidentId,
    key,
    nodeId: nodeId ?? '',
    nodeName,
    check: check ?? '',
    severity,
    rank: RANKS[severity],
    condition,
    changedAt: dateOf(changedMs),
    worst,
    isGone,
    hold,
  };
}

function columnsOf(incident: Incident, holds: Suppressions): IncidentColumns {
  const { id, cause, title, severity, isSettled, subjects, ack } = incident;
  const { closedMs, waitingMs } = incident;
  const open = subjects.filter(({ condition }) => condition.severity !== 'ok');
  const status = statusOf(incident, open, holds);
  const own = subjects.filter(({ condition }) => !condition.isUnreachable);
  const first = (own.find(({ condition }) => condition.severity !== 'ok') ?? own[0])?.condition;
  const isOneCheck = own.every(({ condition }) => condition.check === first?.check);
  return {
    id,
    cause,
    title,
    severity,
    isSettled,
    rank: RANKS[severity],
    worst: subjects.reduce<Severity>(
      (worst, subject) => (isWorse(subject.worst, worst) ? subject.worst : worst),
      'unknown',
    ),
    openedAt: dateOf(incident.openedMs),
    closedAt: closedMs === null ? null : dateOf(closedMs),
    joinedAt: dateOf(incident.joinedMs),
    waitingAt: waitingMs === null ? null : dateOf(waitingMs),
    ack,
    standing: status,
    hold: holdOf(open, holds),
    open: open.length,
    members: subjects.length,
    nodeId: first?.nodeId ?? '',
    nodeName: first?.nodeName ?? '',
    check: isOneCheck ? (first?.check ?? '') : '',
  };
}

function statusOf(
  { ack }: Incident,
  open: readonly IncidentSubject[],
  holds: Suppressions,
): IncidentStatus {
  if (ack !== null) return 'acknowledged';
  const isHeld =
    open.length > 0 &&
    open.every(({ condition }) => {
      const hold = holds.get(condition.key) ?? null;
      return hold !== null && isIntentional(hold);
    });
  return isHeld ? 'held' : 'needs-you';
}

/** The incident's suppression, if all of its subjects are suppressed. */
function holdOf(open: readonly IncidentSubject[], holds: Suppressions): Suppression | null {
  const all = open.map(({ condition }) => holds.get(condition.key) ?? null);
  if (all.includes(null)) return null;
  return (
    all.find((hold) => hold?.by !== 'unreachable' && hold?.by !== 'collector') ?? all[0] ?? null
  );
}

function dateOf(ms: number): string {
  return new Date(ms).toISOString();
}
