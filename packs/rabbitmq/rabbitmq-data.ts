import type { CollectContext } from '@/agent/collectors/define-collector';
import { findingOf } from '@/agent/collectors/findings';
import { percentOf } from '@/agent/collectors/percent-of';
import type { ManagementReadings } from './management-api';

const COUNTERS = [
  'publish',
  'deliver_get',
  'ack',
  'redeliver',
  'confirm',
  'drop_unroutable',
  'return_unroutable',
] as const;

type Speeds = { readonly [Key in (typeof COUNTERS)[number] as `${Key}/s`]: number | undefined };

/** Converts readings to collector data, omitting those that this version lacks. */
export function rabbitmqData(
  { overview, node, members, queues, visibleQueues }: ManagementReadings,
  rate: CollectContext['rate'],
) {
  const { object_totals: objects, queue_totals: totals, message_stats: stats } = overview;
  const speed = (key: string) => {
    const value = stats[key];
    return typeof value === 'number' ? rate(key, value) : undefined;
  };
  const speeds = Object.fromEntries(COUNTERS.map((key) => [`${key}/s`, speed(key)])) as Speeds;
  const [longest] = [...queues].sort((a, b) => b.messages - a.messages);
  const hidden = (objects.queues ?? 0) - visibleQueues;
  return {
    version: overview.rabbitmq_version,
    cluster: overview.cluster_name,
    node: overview.node,
    connections: objects.connections,
    channels: objects.channels,
    consumers: objects.consumers,
    queue_count: objects.queues,
    // A broker that never had a queue reports no totals.
    messages: totals.messages ?? 0,
    messages_ready: totals.messages_ready ?? 0,
    messages_unacknowledged: totals.messages_unacknowledged ?? 0,
    ...speeds,
    ...nodeData(node),
    members_down: members.filter(({ running }) => running === false).map(({ name }) => name),
    // Only Mnesia reports partitions. With Khepri, a partitioned member appears as not running.
    members: members.map(({ name, running }) =>
      findingOf(name, `${name} is running`, {
        failures: [
          ...(running === false ? [`${name} is stopped or unreachable`] : []),
          ...(node.partitions.includes(name) ? [`partitioned from ${name}`] : []),
        ],
      }),
    ),
    missing_permission:
      hidden > 0
        ? `${hidden} queues are not monitored. For each virtual host, run: rabbitmqctl set_permissions -p VHOST USER '^$' '^$' '^$'`
        : undefined,
    longest_queue: longest === undefined ? undefined : queueName(longest),
    longest_queue_messages: longest?.messages,
    queues: queueData(queues),
    temporary_queues: queues
      .filter((queue) => isTemporary(queue) && queue.messages > 0)
      .map((queue) => ({ name: queueName(queue), messages: queue.messages })),
  };
}

function nodeData(node: ManagementReadings['node']) {
  return {
    uptime: node.uptime === undefined ? undefined : node.uptime / 1_000,
    memory_used: node.mem_used,
    memory_limit: node.mem_limit,
    memory_percent: percentOf(node.mem_used, node.mem_limit),
    memory_alarm: flag(node.mem_alarm),
    disk_free: node.disk_free,
    disk_free_limit: node.disk_free_limit,
    disk_alarm: flag(node.disk_free_alarm),
    files_percent: percentOf(node.fd_used, node.fd_total),
    erlang_processes: node.proc_used,
    partitions: node.partitions.length,
  };
}

function flag(value: boolean | undefined): number | undefined {
  return value === undefined ? undefined : Number(value);
}

function isTemporary({
  exclusive,
  auto_delete,
  name,
}: ManagementReadings['queues'][number]): boolean {
  return exclusive || auto_delete || name.startsWith('amq.gen-');
}

/** Omits transient per-client queues, which would create unbounded series. */
function queueData(queues: ManagementReadings['queues']) {
  const lasting = queues
    .filter((queue) => !isTemporary(queue))
    .sort((a, b) => (queueName(a) < queueName(b) ? -1 : 1));
  return Object.fromEntries(
    lasting.map((queue) => [
      queueName(queue),
      {
        name: queueName(queue),
        type: queue.type,
        messages: queue.messages,
        messages_ready: queue.messages_ready,
        messages_unacknowledged: queue.messages_unacknowledged,
        consumers: queue.consumers,
      },
    ]),
  );
}

/** `orders`, or `shop/orders` outside the default virtual host. */
function queueName({ name, vhost }: { readonly name: string; readonly vhost: string }): string {
  return vhost === '/' ? name : `${vhost}/${name}`;
}
