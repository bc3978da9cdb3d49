import {
  INCIDENT_STATUSES,
  type IncidentHistoryQuery,
  type IncidentQuery,
} from '@/common/alerting/alert-query';
import type { IncidentPage, OpenIncidentPage } from '@/common/alerting/incident';
import { AppError } from '@/common/base/errors';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import type { Sql, SqlValue } from '@/server/db/database';
import { groupSetSql } from '@/server/db/node-sql';
import { INCIDENT_COLUMNS, incidentRows, type StoredRow } from './incident-row';

type Filter = Pick<IncidentQuery, 'query' | 'group' | 'nodeId' | 'check' | 'severities'>;

/** WHERE conditions and parameters for "AlertIncident" aliased as `incident`. */
class Conditions {
  readonly values: SqlValue[] = [];
  readonly #all: string[] = [];

  add(condition: string): void {
    this.#all.push(condition);
  }

  value(given: SqlValue): string {
    return `$${this.values.push(given)}`;
  }

  get text(): string {
    return this.#all.map((one) => `(${one})`).join(' AND ');
  }
}

/** Open incidents, most severe first, then newest. */
export async function findOpenIncidents(sql: Sql, query: IncidentQuery): Promise<OpenIncidentPage> {
  const conditions = new Conditions();
  conditions.add('incident."closedAt" IS NULL');
  addFilter(conditions, query, 'severity');
  const { rows: counted } = await sql.query<{ standing: string; incidents: number }>(
    `SELECT standing, count(*)::int4 AS incidents FROM "AlertIncident" incident
     WHERE ${conditions.text} GROUP BY standing`,
    conditions.values,
  );
  const countOf = (status: string) =>
    counted.find((one) => one.standing === status)?.incidents ?? 0;
  const counts = {
    'needs-you': countOf('needs-you'),
    acknowledged: countOf('acknowledged'),
    held: countOf('held'),
  };
  const wanted = query.standings.length === 0 ? INCIDENT_STATUSES : query.standings;
  conditions.add(`incident.standing = ANY(${conditions.value(wanted)}::text[])`);
  const order = 'incident.rank, incident."openedAt" DESC, incident.id DESC';
  if (query.after !== undefined) {
    const [shown, openedMs, id] = placeOf(query.after, 3);
    const rank = conditions.value(Number(shown));
    const place = `${conditions.value(new Date(Number(openedMs)))}, ${conditions.value(BigInt(id ?? 0))}`;
    conditions.add(`incident.rank > ${rank} OR
      (incident.rank = ${rank} AND (incident."openedAt", incident.id) < (${place}))`);
  }
  const rows = await findRows(sql, conditions, { order, limit: query.limit });
  const last = rows.length > query.limit ? rows[query.limit - 1] : undefined;
  return {
    rows: await incidentRows(sql, rows.slice(0, query.limit)),
    total: [...new Set(wanted)].reduce((sum, status) => sum + counts[status], 0),
    next: last === undefined ? null : `${last.rank} ${last.openedAt.getTime()} ${last.id}`,
    counts,
  };
}

/** Resolved incidents, most recently resolved first. */
export async function findClosedIncidents(
  sql: Sql,
  query: IncidentHistoryQuery,
): Promise<IncidentPage> {
  const conditions = new Conditions();
  conditions.add('incident."closedAt" IS NOT NULL');
  addFilter(conditions, query, 'worst');
  if (query.sinceMs !== undefined) {
    conditions.add(`incident."closedAt" >= ${conditions.value(new Date(query.sinceMs))}`);
  }
  if (query.untilMs !== undefined) {
    conditions.add(`incident."openedAt" <= ${conditions.value(new Date(query.untilMs))}`);
  }
  const { rows: counted } = await sql.query<{ total: number }>(
    `SELECT count(*)::int4 AS total FROM "AlertIncident" incident WHERE ${conditions.text}`,
    conditions.values,
  );
  if (query.after !== undefined) {
    const [closedMs, id] = placeOf(query.after, 2);
    const closed = conditions.value(new Date(Number(closedMs)));
    conditions.add(
      `(incident."closedAt", incident.id) < (${closed}, ${conditions.value(BigInt(id ?? 0))})`,
    );
  }
  const order = 'incident."closedAt" DESC, incident.id DESC';
  const rows = await findRows(sql, conditions, { order, limit: query.limit });
  const last = rows.length > query.limit ? rows[query.limit - 1] : undefined;
  return {
    rows: await incidentRows(sql, rows.slice(0, query.limit)),
    total: counted[0]?.total ?? 0,
    next: last === undefined ? null : `${last.closedAt?.getTime()} ${last.id}`,
  };
}

/** Fetches one extra row to detect a next page. */
async function findRows(
  sql: Sql,
  conditions: Conditions,
  { order, limit }: { readonly order: string; readonly limit: number },
): Promise<readonly StoredRow[]> {
  const { rows } = await sql.query<StoredRow>(
    `SELECT ${INCIDENT_COLUMNS} FROM "AlertIncident" incident WHERE ${conditions.text}
     ORDER BY ${order} LIMIT ${limit + 1}`,
    conditions.values,
  );
  return rows;
}

/** @param severity the column for the severity filter */
function addFilter(conditions: Conditions, filter: Filter, severity: 'severity' | 'worst'): void {
  const ofMember = (condition: string) =>
    `EXISTS (SELECT 1 FROM "AlertMember" member WHERE member."incidentId" = incident.id AND ${condition})`;
  if (filter.severities.length > 0) {
    conditions.add(`incident.${severity} = ANY(${conditions.value(filter.severities)}::text[])`);
  }
  if (filter.nodeId !== undefined) {
    conditions.add(ofMember(`member."nodeId" = ${conditions.value(filter.nodeId)}`));
  }
  if (filter.check !== undefined) {
    conditions.add(ofMember(`member."check" = ${conditions.value(filter.check)}`));
  }
  if (filter.group.trim() !== '') {
    const isSelected = groupSetSql(readGroupSet(filter.group), conditions.values);
    conditions.add(ofMember(`member."nodeId" IN (SELECT id FROM "Node" WHERE ${isSelected})`));
  }
  if (filter.query.trim() !== '') {
    const part = conditions.value(`%${filter.query.trim().replace(/[\\%_]/g, '\\$&')}%`);
    const found = ofMember(`(member."nodeName" ILIKE ${part} OR member."check" ILIKE ${part}
      OR member.condition->>'text' ILIKE ${part})`);
    conditions.add(`incident.title ILIKE ${part} OR ${found}`);
  }
}

/** @throws {AppError} INVALID for a malformed cursor */
function placeOf(after: string, length: number): readonly string[] {
  const parts = after.split(' ');
  if (parts.length === length && parts.every((part) => /^\d{1,16}$/.test(part))) return parts;
  throw new AppError(
    'INVALID',
    'Invalid “after”. Expected the “next” cursor of the previous page.',
  );
}
