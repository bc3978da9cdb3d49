import type { Labels, Unit } from '@/common/base/metric';
import type { MetricDescription } from '@/common/metrics/promql/query-source';
import type { Sql } from '@/server/db/database';
import type { CatalogueRow } from '../explore/catalogue';

export interface StoredSeries {
  readonly id: number;
  readonly metric: string;
  readonly path: string;
  readonly labels: Labels;
}

export async function findSeriesOfCollectors(
  sql: Sql,
  nodeId: string,
  collectors: readonly string[],
) {
  const { rows } = await sql.query<StoredSeries>(
    `SELECT id, metric, path, labels FROM "Series"
     WHERE "nodeId" = $1 AND split_part(path, '.', 1) = ANY($2::text[]) ORDER BY path, id`,
    [nodeId, collectors],
  );
  return rows;
}

export async function findCatalogueRows(sql: Sql, nodeIds: readonly string[], liveDay: number) {
  const { rows } = await sql.query<CatalogueRow>(
    `SELECT metric, labels, min(path) AS path, min(unit) AS unit, min(help) AS help,
       count(*)::int4 AS nodes
     FROM "Series" WHERE "nodeId" = ANY($1::text[]) AND "liveDay" >= $2
     GROUP BY metric, labels`,
    [nodeIds, liveDay],
  );
  return rows;
}

export interface NamedSeries {
  readonly id: number;
  readonly nodeId: string;
  readonly metric: string;
  readonly path: string;
  readonly labels: Labels;
}

export async function findSeriesByIds(sql: Sql, ids: readonly number[]) {
  const { rows } = await sql.query<NamedSeries>(
    'SELECT id, "nodeId", metric, path, labels FROM "Series" WHERE id = ANY($1::int[])',
    [ids],
  );
  return rows;
}

export interface SeriesPath {
  readonly id: number;
  readonly nodeId: string;
  readonly path: string;
  readonly labels: Labels | null;
  readonly kind: string;
  readonly unit: string;
}

/** Labels are returned only if they contain a dot; others do not affect the name. */
export async function findSeriesPaths(sql: Sql, nodeIds: readonly string[], liveDay: number) {
  const { rows } = await sql.query<SeriesPath>(
    `SELECT id, "nodeId", path, kind, unit, CASE WHEN labels::text LIKE '%.%' THEN labels END AS labels
     FROM "Series" WHERE "nodeId" = ANY($1::text[]) AND "liveDay" >= $2 ORDER BY id`,
    [nodeIds, liveDay],
  );
  return rows;
}

export async function findLabelValues(sql: Sql, liveDay: number, names: readonly string[]) {
  const { rows } = await sql.query<{ value: string }>(
    `SELECT DISTINCT l.value FROM "Series", jsonb_each_text(labels) l
     WHERE "liveDay" >= $1 AND l.key = ANY($2::text[])`,
    [liveDay, names],
  );
  return rows;
}

export async function findLabelNames(sql: Sql, liveDay: number) {
  const { rows } = await sql.query<{ name: string }>(
    'SELECT DISTINCT jsonb_object_keys(labels) AS name FROM "Series" WHERE "liveDay" >= $1',
    [liveDay],
  );
  return rows;
}

export interface MetricRow extends Omit<MetricDescription, 'type'> {
  readonly metric: string;
  readonly kind: string;
}

export async function findMetricDescriptions(sql: Sql, liveDay: number) {
  const { rows } = await sql.query<MetricRow>(
    `SELECT DISTINCT ON (metric) metric, kind, help, unit FROM "Series" WHERE "liveDay" >= $1
     ORDER BY metric, id`,
    [liveDay],
  );
  return rows;
}

export async function findMetricNames(sql: Sql, liveDay: number) {
  const { rows } = await sql.query<{ metric: string }>(
    'SELECT DISTINCT metric FROM "Series" WHERE "liveDay" >= $1',
    [liveDay],
  );
  return rows;
}

export interface SeriesLabels {
  readonly id: number;
  readonly nodeId: string;
  readonly metric: string;
  readonly labels: Labels;
  readonly kind: string;
  readonly unit: Unit;
}

export async function findSeriesOfMetrics(
  sql: Sql,
  metrics: readonly string[],
  nodeIds: readonly string[],
  liveDay: number,
) {
  const { rows } = await sql.query<SeriesLabels>(
    `SELECT id, "nodeId", metric, labels, kind, unit FROM "Series"
     WHERE metric = ANY($1::text[]) AND "nodeId" = ANY($2::text[]) AND "liveDay" >= $3`,
    [metrics, nodeIds, liveDay],
  );
  return rows;
}
