import { byWorst, type Severity, severityOfCheck } from '@/common/alerting/alert';
import type { Incident, IncidentSubject } from '@/common/alerting/engine/incident';
import { CHECK_STATES } from '@/common/base/check-state';
import { AppError } from '@/common/base/errors';
import type { Sql } from '@/server/db/database';
import { nodeText } from '../node-conditions';
import { readIncident } from './incident-store';

/** Allows for reporting delay and clock skew between agent and server. */
const LAG_MS = 60_000;

/**
 * An incident with each subject at its worst, most severe first, even if resolved.
 * @throws {AppError} NOT_FOUND
 */
export async function findHistoricalIncident(sql: Sql, incidentId: string): Promise<Incident> {
  const incident = await readIncident(sql, incidentId);
  if (incident === undefined) {
    throw new AppError('NOT_FOUND', `Alert ${incidentId} not found.`);
  }
  const changed = incident.subjects.filter(({ condition, worst }) => condition.severity !== worst);
  const outputs = await findOutputs(sql, changed);
  const subjects = incident.subjects
    .map((subject) => atWorst(subject, { incident, outputs }))
    .sort((one, other) => byWorst(one.worst, other.worst));
  return { ...incident, severity: subjects[0]?.worst ?? incident.severity, subjects };
}

interface Output {
  readonly key: string;
  readonly at: Date;
  readonly output: string;
}

interface Known {
  readonly incident: Incident;
  readonly outputs: ReadonlyMap<string, Output>;
}

function atWorst(subject: IncidentSubject, { incident, outputs }: Known): IncidentSubject {
  const { condition, worst } = subject;
  if (condition.severity === worst) return subject;
  const output = outputs.get(condition.key);
  const words = { node: nodeText(worst, condition), check: '', external: condition.text };
  const then = {
    severity: worst,
    isFlapping: false,
    sinceMs: output?.at.getTime() ?? incident.openedMs,
    text: output?.output ?? words[condition.kind],
  };
  return { ...subject, isGone: false, condition: { ...condition, ...then } };
}

/** Each check's latest output at its worst severity, by subject key. */
async function findOutputs(
  sql: Sql,
  subjects: readonly IncidentSubject[],
): Promise<ReadonlyMap<string, Output>> {
  const checks = subjects.filter(({ condition }) => condition.kind === 'check');
  const { rows } = await sql.query<Output>(
    `SELECT wanted.key, event.at, event.output
     FROM unnest($1::text[], $2::text[], $3::text[], $4::text[], $5::timestamptz[], $6::text[])
       AS wanted(key, "nodeId", "check", states, "changedAt", item),
       LATERAL (SELECT at, output FROM "CheckEvent"
                WHERE "nodeId" = wanted."nodeId" AND "check" = wanted."check" AND kind = 'state'
                  AND coalesce(item, '') = wanted.item
                  AND "to" = ANY(string_to_array(wanted.states, ' ')) AND at <= wanted."changedAt"
                ORDER BY at DESC, id DESC LIMIT 1) event`,
    [
      checks.map(({ condition }) => condition.key),
      checks.map(({ condition }) => condition.nodeId ?? ''),
      checks.map(({ condition }) => condition.check ?? ''),
      checks.map(({ worst }) => statesOf(worst)),
      checks.map(({ changedMs }) => new Date(changedMs + LAG_MS)),
      checks.map(({ condition }) => condition.item ?? ''),
    ],
  );
  return new Map(rows.map((row) => [row.key, row]));
}

function statesOf(severity: Severity): string {
  return CHECK_STATES.filter((state) => severityOfCheck(state) === severity).join(' ');
}
