import {
  type CollectorParameters,
  defineCollector,
  missingConfiguration,
} from '@/agent/collectors/define-collector';
import type { Finding } from '@/agent/collectors/findings';
import type { Host } from '@/agent/collectors/host';
import { addressText } from '@/agent/collectors/network/service-address';
import { LIMITED, queryService } from '@/agent/collectors/service/query-service';
import { ServiceWatch } from '@/agent/collectors/service/service-presence';
import { setSecretFix } from '@/agent/collectors/service/set-parameter-fix';
import { tlsTrustOf } from '@/agent/collectors/service/tls-trust';
import { counter, each, fact, gauge, group, optional } from '@/agent/collectors/shape';
import { AccessDeniedError, type ManagementApi, readManagement } from '../management-api';
import { rabbitmqData } from '../rabbitmq-data';

/** Source: the HTTP API of the management plugin: /api/overview, /api/nodes, /api/queues. */
export default defineCollector({
  name: 'rabbitmq',
  summary: 'RabbitMQ queues, messages, connections, memory, disk and cluster status.',
  intervalMs: 30_000,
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
    latency_ms: optional(gauge('ms', 'Total API response time.')),
    version: optional(fact('Server version.')),
    cluster: optional(fact('Cluster name.')),
    node: optional(fact('Node name.')),
    uptime: optional(counter('seconds', 'Uptime.')),
    connections: optional(gauge('count', 'Client connections.')),
    channels: optional(gauge('count', 'Open channels.')),
    consumers: optional(gauge('count', 'Consumers of all queues.')),
    queue_count: optional(gauge('count', 'Queues.')),
    messages: optional(gauge('count', 'Messages in all queues.')),
    messages_ready: optional(gauge('count', 'Messages ready for delivery.')),
    messages_unacknowledged: optional(gauge('count', 'Unacknowledged messages.')),
    'publish/s': optional(gauge('per-second', 'Messages published.')),
    'deliver_get/s': optional(gauge('per-second', 'Messages delivered.')),
    'ack/s': optional(gauge('per-second', 'Messages acknowledged.')),
    'redeliver/s': optional(gauge('per-second', 'Messages redelivered.')),
    'confirm/s': optional(gauge('per-second', 'Messages confirmed to publishers.')),
    'drop_unroutable/s': optional(gauge('per-second', 'Unroutable messages dropped.')),
    'return_unroutable/s': optional(gauge('per-second', 'Unroutable messages returned.')),
    memory_used: optional(gauge('bytes', 'Memory in use.')),
    memory_limit: optional(gauge('bytes', 'Memory limit at which publishers are blocked.')),
    memory_percent: optional(gauge('percent', 'Percentage of the memory limit in use.')),
    memory_alarm: optional(gauge('count', 'Set to 1 if a memory alarm is blocking publishers.')),
    disk_free: optional(gauge('bytes', 'Free disk space for messages.')),
    disk_free_limit: optional(
      gauge('bytes', 'Free disk space below which publishers are blocked.'),
    ),
    disk_alarm: optional(gauge('count', 'Set to 1 if a disk alarm is blocking publishers.')),
    files_percent: optional(gauge('percent', 'Percentage of file descriptors in use.')),
    erlang_processes: optional(gauge('count', 'Erlang processes.')),
    partitions: optional(gauge('count', 'Cluster members partitioned from this node.')),
    members: optional(fact<Finding[]>('Status of each cluster member: name, state and text.')),
    temporary_queues: optional(
      fact<{ name: string; messages: number }[]>(
        'Exclusive and auto-delete queues that hold messages.',
      ),
    ),
    members_down: optional(fact<string[]>('Cluster members that are stopped or unreachable.')),
    longest_queue: optional(fact('The queue with most messages.')),
    longest_queue_messages: optional(gauge('count', 'Messages in the longest queue.')),
    queues: optional(
      each(
        'queue',
        group({
          name: fact('Queue name, after its virtual host unless that is the default.'),
          type: fact('Queue type: classic, quorum or stream.'),
          messages: gauge('count', 'Messages in the queue.'),
          messages_ready: gauge('count', 'Messages ready for delivery.'),
          messages_unacknowledged: gauge('count', 'Unacknowledged messages.'),
          consumers: gauge('count', 'Consumers of the queue.'),
        }),
      ),
    ),
  },
  collect({ host, parameters, memory, rate, signal }) {
    const address = { host: parameters.text('host'), port: parameters.whole('port') };
    return queryService(
      { host, parameters, memory, signal },
      {
        watch,
        address,
        permissionFix: 'Let the agent connect to the management plugin.',
        listenFix:
          'Enable the management plugin: rabbitmq-plugins enable rabbitmq_management. If it uses a different port, set the rabbitmq.port parameter.',
        async ask(limit) {
          const begunMs = host.nowMs();
          try {
            const readings = await readManagement(apiOf(host, parameters, limit));
            const latencyMs = host.nowMs() - begunMs;
            const data = rabbitmqData(readings, rate);
            return { kind: 'data', data: { available: 1, latency_ms: latencyMs, ...data } };
          } catch (error) {
            if (!(error instanceof AccessDeniedError)) throw error;
            return missingConfiguration(
              `RabbitMQ denied access to user ${parameters.text('user')}: ${error.message}`,
              `The user needs the monitoring tag (rabbitmqctl set_user_tags) and the correct password. ${setSecretFix('rabbitmq', 'password')}`,
            );
          }
        },
      },
    );
  },
});

const watch = new ServiceWatch({
  pack: 'rabbitmq',
  name: 'RabbitMQ',
  programs: ['beam.smp'],
  executables: ['rabbitmq-server'],
  commandWord: 'rabbit',
});

function apiOf(host: Host, parameters: CollectorParameters, signal: AbortSignal): ManagementApi {
  const tls = tlsTrustOf(host, parameters);
  const place = addressText({ host: parameters.text('host'), port: parameters.whole('port') });
  return {
    origin: `${tls === undefined ? 'http' : 'https'}://${place}`,
    user: parameters.text('user'),
    password: parameters.text('password'),
    ...(tls && { tls }),
    signal,
  };
}
