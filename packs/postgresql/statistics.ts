import type { CollectContext } from '@/agent/collectors/define-collector';
import { percentOf } from '@/agent/collectors/percent-of';
import { LOCKS } from './locks';

/**
 * All statistics in one row, for PostgreSQL 10 and newer. Values that need pg_monitor are null
 * without it.
 */
export const STATISTICS = `
WITH activity AS (
  SELECT * FROM pg_stat_activity WHERE backend_type = 'client backend'
    -- Without pg_monitor, the type of another role's backend is hidden.
    OR (backend_type IS NULL AND datid IS NOT NULL AND usesysid IS NOT NULL)
), slots AS (
  -- Temporary slots share a name, because each backup would add a series.
  SELECT CASE WHEN temporary THEN '(temporary)' ELSE slot_name::text END AS name, active, pg_wal_lsn_diff(
    CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END,
    restart_lsn) AS retained
  FROM pg_replication_slots
), replicas AS (
  SELECT pg_wal_lsn_diff(
    CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END,
    replay_lsn) AS lag
  FROM pg_stat_replication
), totals AS (
  SELECT sum(xact_commit) AS xact_commit, sum(xact_rollback) AS xact_rollback,
    sum(blks_read) AS blks_read, sum(blks_hit) AS blks_hit,
    sum(tup_returned) AS tup_returned, sum(tup_fetched) AS tup_fetched,
    sum(tup_inserted) AS tup_inserted, sum(tup_updated) AS tup_updated,
    sum(tup_deleted) AS tup_deleted, sum(deadlocks) AS deadlocks,
    sum(temp_bytes) AS temp_bytes, sum(conflicts) AS conflicts
  FROM pg_stat_database
)
SELECT totals.*,
  NOT pg_has_role('pg_read_all_stats', 'USAGE') AS is_restricted,
  current_setting('server_version') AS version,
  pg_is_in_recovery() AS is_standby,
  extract(epoch FROM now() - pg_postmaster_start_time()) AS uptime,
  current_setting('max_connections') AS max_connections,
  (SELECT count(*) FROM activity) AS connections,
  (SELECT count(*) FROM activity WHERE state = 'active') AS connections_active,
  (SELECT count(*) FROM activity WHERE state LIKE 'idle in transaction%') AS connections_idle_in_transaction,
  (SELECT count(*) FROM activity WHERE wait_event_type = 'Lock') AS connections_waiting_for_lock,
  (SELECT coalesce(max(extract(epoch FROM now() - xact_start)), 0) FROM activity) AS oldest_transaction_seconds,
  CASE WHEN EXISTS (SELECT FROM activity WHERE wait_event_type = 'Lock' OR state IS NULL)
    THEN (${LOCKS}) END AS locks,
  (SELECT max(age(datfrozenxid)) FROM pg_database) AS xid_age,
  (SELECT count(*) FROM replicas) AS replicas,
  (SELECT max(lag) FROM replicas) AS replica_lag_bytes,
  (SELECT count(*) FROM slots WHERE NOT active) AS slots_inactive,
  (SELECT max(retained) FROM slots) AS slot_retained_bytes,
  (SELECT json_object_agg(name, retained) FROM
    (SELECT name, max(retained) AS retained FROM slots WHERE retained IS NOT NULL GROUP BY name)
    AS named) AS slots,
  (SELECT count(*) FROM pg_stat_wal_receiver) AS wal_receivers,
  CASE WHEN pg_last_wal_receive_lsn() = pg_last_wal_replay_lsn() THEN 0
    ELSE extract(epoch FROM now() - pg_last_xact_replay_timestamp()) END AS standby_lag_seconds,
  (SELECT CASE WHEN current_setting('archive_mode') = 'off' THEN NULL
    ELSE (last_failed_time IS NOT NULL AND (last_archived_time IS NULL OR last_failed_time > last_archived_time))::int
    END FROM pg_stat_archiver) AS archive_failing
FROM totals`;

const COUNTERS = [
  'xact_commit',
  'xact_rollback',
  'tup_returned',
  'tup_fetched',
  'tup_inserted',
  'tup_updated',
  'tup_deleted',
  'deadlocks',
  'temp_bytes',
  'conflicts',
] as const;

const GAUGES = [
  'uptime',
  'max_connections',
  'connections',
  'connections_active',
  'connections_idle_in_transaction',
  'connections_waiting_for_lock',
  'oldest_transaction_seconds',
  'xid_age',
  'replicas',
  'replica_lag_bytes',
  'slots_inactive',
  'slot_retained_bytes',
  'archive_failing',
] as const;

/** Without pg_monitor, these would cover only the agent's own sessions. */
const RESTRICTED = {
  connections_active: undefined,
  connections_idle_in_transaction: undefined,
  connections_waiting_for_lock: undefined,
  oldest_transaction_seconds: undefined,
  missing_permission:
    'transactions, locks and replica lag are not monitored: GRANT pg_monitor to the role',
};

type Speeds = { readonly [Key in (typeof COUNTERS)[number] as `${Key}/s`]: number | undefined };
type Gauges = { readonly [Key in (typeof GAUGES)[number]]: number | undefined };

/** Converts the row to collector data, omitting nulls. */
export function postgresqlData(
  row: Readonly<Record<string, unknown>>,
  rate: CollectContext['rate'],
) {
  const speed = (key: string) => {
    const value = numberOf(row[key]);
    return value === undefined ? undefined : rate(key, value);
  };
  const [hits, reads] = [speed('blks_hit'), speed('blks_read')];
  const blocks = hits === undefined || reads === undefined ? undefined : hits + reads;
  const gauges = Object.fromEntries(GAUGES.map((key) => [key, numberOf(row[key])])) as Gauges;
  const speeds = Object.fromEntries(COUNTERS.map((key) => [`${key}/s`, speed(key)])) as Speeds;
  return {
    version: String(row.version).split(' ', 1)[0],
    is_standby: row.is_standby === true,
    ...gauges,
    ...speeds,
    connections_percent: percentOf(gauges.connections, gauges.max_connections),
    cache_hit_percent: percentOf(hits, blocks),
    slots: Object.fromEntries(
      Object.entries(row.slots ?? {}).map(([name, bytes]) => [
        name,
        { retained_bytes: Number(bytes) },
      ]),
    ),
    ...standbyData(row),
    ...(row.is_restricted === true && RESTRICTED),
  };
}

function standbyData(row: Readonly<Record<string, unknown>>) {
  if (row.is_standby !== true) return {};
  return {
    standby_receiving: Number((numberOf(row.wal_receivers) ?? 0) > 0),
    standby_lag_seconds: numberOf(row.standby_lag_seconds),
  };
}

/** The driver returns large numbers as strings. */
function numberOf(value: unknown): number | undefined {
  const number = value === null || value === undefined ? Number.NaN : Number(value);
  return Number.isFinite(number) ? number : undefined;
}
