import { defineCollector } from '@/agent/collectors/define-collector';
import type { Finding } from '@/agent/collectors/findings';
import { LIMITED, queryService } from '@/agent/collectors/service/query-service';
import { REPLICATION_SOURCES } from '@/agent/collectors/service/replication-sources';
import { ServiceWatch } from '@/agent/collectors/service/service-presence';
import { tlsTrustOf } from '@/agent/collectors/service/tls-trust';
import { counter, each, fact, gauge, group, optional } from '@/agent/collectors/shape';

/** Sources: the commands serverStatus, replSetGetStatus and dbStats, on a new connection. */
export default defineCollector({
  name: 'mongodb',
  summary: 'MongoDB connections, operations, database sizes and replication.',
  intervalMs: 30_000,
  shape: {
    available: gauge(
      'count',
      'Set to 1 if the service responds, 0 if it is expected to but does not.',
    ),
    problem: optional(fact('Reason the service is unavailable.')),
    limited: LIMITED,
    version: optional(fact('Server version.')),
    uptime: optional(counter('seconds', 'Uptime.')),
    connections: optional(gauge('count', 'Open connections.')),
    max_connections: optional(gauge('count', 'Maximum concurrent connections.')),
    connections_percent: optional(
      gauge('percent', 'Open connections as a percentage of the limit.'),
    ),
    operations: optional(each('operation', gauge('per-second', 'Operations by type.'))),
    queued_operations: optional(gauge('count', 'Operations waiting for a lock.')),
    cache_percent: optional(gauge('percent', 'WiredTiger cache usage.')),
    replication_sources: REPLICATION_SOURCES,
    replica_state: optional(fact('State of this replica set member, such as PRIMARY.')),
    replica_members: optional(
      fact<Finding[]>('Status of the replica set and of each other member: name, state and text.'),
    ),
    replica_failures: optional(
      fact<string[]>('Problems of this member, or the lack of a primary.'),
    ),
    replica_warnings: optional(fact<string[]>('Other members that are unhealthy.')),
    replica_lag: optional(
      gauge('seconds', 'Lag of this secondary, including any configured delay.'),
    ),
    dbstats: optional(
      each(
        'database',
        group({
          objects: gauge('count', 'Documents.'),
          datasize: gauge('bytes', 'Uncompressed size of the documents.'),
          storagesize: gauge('bytes', 'Disk space allocated to documents.'),
          indexsize: gauge('bytes', 'Disk space allocated to indexes.'),
        }),
      ),
    ),
  },
  collect(context) {
    const { host, parameters } = context;
    const address = { host: parameters.text('host'), port: parameters.whole('port') };
    return queryService(context, {
      watch,
      address,
      permissionFix: 'Allow the agent to connect to the MongoDB port.',
      async ask(signal) {
        const { queryServer } = await import('../query-server');
        return await queryServer(address, tlsTrustOf(host, parameters), { ...context, signal });
      },
    });
  },
});

const watch = new ServiceWatch({
  pack: 'mongodb',
  name: 'MongoDB',
  programs: ['mongod', 'mongos'],
});
