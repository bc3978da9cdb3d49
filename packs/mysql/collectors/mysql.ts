import { type CollectContext, defineCollector } from '@/agent/collectors/define-collector';
import { LOCK_WAITS, type LockWaits, trackLockWaits } from '@/agent/collectors/service/lock-waits';
import { LIMITED } from '@/agent/collectors/service/query-service';
import {
  REPLICATION_SOURCES,
  replicationSources,
} from '@/agent/collectors/service/replication-sources';
import { counter, each, fact, gauge, group, optional } from '@/agent/collectors/shape';
import { messageOf } from '@/common/base/errors';
import { readLocks } from '../locks';
import { mysqlData, sourcesOf } from '../mysql-data';
import { isRefusal, takeReadings } from '../queries';
import { queryMysql } from '../query-mysql';
import { isServerError, type Session } from '../session';

/** Sources: SHOW GLOBAL STATUS, SHOW GLOBAL VARIABLES and SHOW REPLICA STATUS, on a new connection. */
export default defineCollector({
  name: 'mysql',
  summary: 'MariaDB or MySQL connections, queries, InnoDB and replication.',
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
    product: optional(fact('MariaDB or MySQL.')),
    version: optional(fact('Server version.')),
    read_only: optional(fact<boolean>('Whether the server is read-only.')),
    uptime: optional(counter('seconds', 'Uptime.')),
    max_connections: optional(gauge('count', 'Maximum concurrent connections.')),
    threads_connected: optional(gauge('count', 'Open connections.')),
    threads_running: optional(gauge('count', 'Active connections.')),
    max_used_connections: optional(gauge('count', 'Peak concurrent connections.')),
    connections_percent: optional(gauge('percent', 'Percentage of max_connections in use.')),
    open_files: optional(gauge('count', 'Open files.')),
    open_tables: optional(gauge('count', 'Open tables.')),
    innodb_buffer_pool_size: optional(gauge('bytes', 'InnoDB buffer pool size.')),
    innodb_buffer_pool_bytes_data: optional(gauge('bytes', 'Data in the buffer pool.')),
    innodb_buffer_pool_bytes_dirty: optional(gauge('bytes', 'Dirty data in the buffer pool.')),
    innodb_row_lock_current_waits: optional(gauge('count', 'Current row lock waits.')),
    ...LOCK_WAITS,
    lock_problem: optional(fact('Reason that lock waits cannot be read.')),
    innodb_history_list_length: optional(
      gauge('count', 'InnoDB history list length. Grows during long transactions.'),
    ),
    buffer_pool_hit_percent: optional(gauge('percent', 'Buffer pool hit ratio.')),
    'questions/s': optional(gauge('per-second', 'Client statements.')),
    'com_select/s': optional(gauge('per-second', 'SELECT statements.')),
    'com_insert/s': optional(gauge('per-second', 'INSERT statements.')),
    'com_update/s': optional(gauge('per-second', 'UPDATE statements.')),
    'com_delete/s': optional(gauge('per-second', 'DELETE statements.')),
    'com_commit/s': optional(gauge('per-second', 'COMMIT statements.')),
    'com_rollback/s': optional(gauge('per-second', 'ROLLBACK statements.')),
    'connections/s': optional(gauge('per-second', 'Connections, successful or not.')),
    'aborted_connects/s': optional(gauge('per-second', 'Connections that failed.')),
    'aborted_clients/s': optional(
      gauge('per-second', 'Clients that disconnected without closing the connection.'),
    ),
    'connection_errors_max_connections/s': optional(
      gauge('per-second', 'Clients refused because max_connections was reached.'),
    ),
    'slow_queries/s': optional(gauge('per-second', 'Statements longer than long_query_time.')),
    'created_tmp_tables/s': optional(gauge('per-second', 'Temporary tables for statements.')),
    'created_tmp_disk_tables/s': optional(gauge('per-second', 'Temporary tables on disk.')),
    'table_locks_waited/s': optional(gauge('per-second', 'Table lock waits.')),
    'select_full_join/s': optional(gauge('per-second', 'Joins with a full table scan.')),
    'innodb_row_lock_waits/s': optional(gauge('per-second', 'Row lock waits.')),
    'innodb_buffer_pool_read_requests/s': optional(gauge('per-second', 'Reads of InnoDB pages.')),
    'innodb_buffer_pool_reads/s': optional(gauge('per-second', 'Reads that had to go to disk.')),
    'bytes_received/s': optional(gauge('bytes/s', 'Bytes received from clients.')),
    'bytes_sent/s': optional(gauge('bytes/s', 'Bytes sent to clients.')),
    wsrep_cluster_size: optional(gauge('count', 'Galera cluster size.')),
    wsrep_ready: optional(gauge('count', 'Set to 1 if the Galera node accepts queries.')),
    source: optional(fact("Host and port of the replica's first primary.")),
    channels: optional(
      each(
        'channel',
        group({
          running: gauge('count', 'Set to 1 if this replication channel is running.'),
          lag_seconds: optional(gauge('seconds', 'Replication lag.')),
          problem: fact('Latest replication errors.'),
        }),
      ),
    ),
    replication_sources: REPLICATION_SOURCES,
    slaves_connected: optional(gauge('count', 'Connected replicas. Only MariaDB reports them.')),
    replica_running: optional(gauge('count', 'Set to 1 if replication is running.')),
    replica_problem: optional(fact('Latest replication errors.')),
    seconds_behind_master: optional(
      gauge('seconds', 'Replication lag, maximum across all primaries.'),
    ),
  },
  collect(context) {
    const begunMs = context.host.nowMs();
    return queryMysql(context, async (session) => {
      const readings = await takeReadings(session);
      return {
        available: 1,
        latency_ms: context.host.nowMs() - begunMs,
        ...mysqlData(readings, context.rate),
        replication_sources:
          readings.replicas && replicationSources(context.memory, 'mysql', sourcesOf(readings)),
        ...(await lockData(context, session)),
        missing_permission: readings.replicas === undefined ? REPLICATION_HIDDEN : undefined,
      };
    });
  },
});

const REPLICATION_HIDDEN =
  'replication is not monitored: GRANT REPLICATION CLIENT (MariaDB: REPLICA MONITOR) ON *.* to the user';

async function lockData(
  context: CollectContext,
  session: Session,
): Promise<Partial<LockWaits & { lock_problem: string }>> {
  try {
    return trackLockWaits(context, 'mysql:locks', await readLocks(session));
  } catch (error) {
    if (!isServerError(error)) throw error;
    const cause = isRefusal(error) ? 'GRANT PROCESS ON *.* to the user' : messageOf(error);
    return { lock_problem: `lock waits are not monitored: ${cause}` };
  }
}
