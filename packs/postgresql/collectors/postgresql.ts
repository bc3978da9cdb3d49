import { defineCollector } from '@/agent/collectors/define-collector';
import { LOCK_WAITS, trackLockWaits } from '@/agent/collectors/service/lock-waits';
import { LIMITED } from '@/agent/collectors/service/query-service';
import { counter, each, fact, gauge, group, optional } from '@/agent/collectors/shape';
import { type LockingSession, queriedLocks } from '../locks';
import { queryPostgresql } from '../query-postgresql';
import { postgresqlData, STATISTICS } from '../statistics';

/** Sources: the views pg_stat_*, pg_replication_slots and pg_database, on a new connection. */
export default defineCollector({
  name: 'postgresql',
  summary: 'PostgreSQL connections, transactions, locks, replication and archiving.',
  intervalMs: 10_000,
  shape: {
    available: gauge(
      'count',
      'Set to 1 if the service responds, 0 if it is expected to but does not.',
    ),
    problem: optional(fact('Reason the service is unavailable.')),
    limited: LIMITED,
    missing_permission: optional(
      fact('Data hidden from the monitoring account, and how to grant access.'),
    ),
    latency_ms: optional(gauge('ms', 'Time to log in and run the queries.')),
    version: optional(fact('Server version.')),
    is_standby: optional(fact<boolean>('Whether the server is a standby.')),
    uptime: optional(counter('seconds', 'Uptime.')),
    max_connections: optional(gauge('count', 'Maximum concurrent connections.')),
    connections: optional(gauge('count', "Client connections, including the agent's.")),
    connections_percent: optional(gauge('percent', 'Percentage of max_connections in use.')),
    connections_active: optional(gauge('count', 'Active connections.')),
    connections_idle_in_transaction: optional(gauge('count', 'Connections idle in a transaction.')),
    connections_waiting_for_lock: optional(gauge('count', 'Connections waiting for a lock.')),
    ...LOCK_WAITS,
    oldest_transaction_seconds: optional(gauge('seconds', 'Age of the oldest open transaction.')),
    xid_age: optional(gauge('count', 'Highest transaction ID age of any database.')),
    replicas: optional(gauge('count', 'Connected standbys.')),
    replica_lag_bytes: optional(gauge('bytes', 'Lag of the slowest replica.')),
    slots: optional(
      each(
        'slot',
        group({ retained_bytes: gauge('bytes', 'WAL retained by the replication slot.') }),
      ),
    ),
    slots_inactive: optional(gauge('count', 'Inactive replication slots.')),
    slot_retained_bytes: optional(gauge('bytes', 'Maximum WAL retained by a replication slot.')),
    standby_receiving: optional(
      gauge('count', 'Set to 1 if the standby is receiving WAL from its primary.'),
    ),
    standby_lag_seconds: optional(gauge('seconds', 'Replication lag of this standby.')),
    archive_failing: optional(
      gauge('count', 'Set to 1 if the last attempt to archive a segment failed.'),
    ),
    'xact_commit/s': optional(gauge('per-second', 'Transactions committed.')),
    'xact_rollback/s': optional(gauge('per-second', 'Transactions rolled back.')),
    cache_hit_percent: optional(gauge('percent', 'Cache hit ratio.')),
    'tup_returned/s': optional(gauge('per-second', 'Rows that were read.')),
    'tup_fetched/s': optional(gauge('per-second', 'Rows that were found through an index.')),
    'tup_inserted/s': optional(gauge('per-second', 'Rows inserted.')),
    'tup_updated/s': optional(gauge('per-second', 'Rows updated.')),
    'tup_deleted/s': optional(gauge('per-second', 'Rows deleted.')),
    'deadlocks/s': optional(gauge('per-second', 'Deadlocks detected.')),
    'temp_bytes/s': optional(gauge('bytes/s', 'Bytes that statements wrote to temporary files.')),
    'conflicts/s': optional(
      gauge('per-second', 'Queries cancelled by recovery conflicts on a standby.'),
    ),
  },
  collect(context) {
    return queryPostgresql(context, STATISTICS, ([row = {}], latencyMs) => ({
      available: 1,
      latency_ms: latencyMs,
      ...postgresqlData(row, context.rate),
      ...trackLockWaits(
        context,
        'postgresql:locks',
        queriedLocks((row.locks ?? []) as LockingSession[]),
      ),
    }));
  },
});
