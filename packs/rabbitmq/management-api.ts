import { z } from 'zod';
import { fetchText } from '@/agent/collectors/network/fetch-text';
import type { TlsTrust } from '@/agent/collectors/network/service-address';
import { ServiceError } from '@/agent/collectors/network/service-error';
import { parseJson } from '@/common/base/json';

/** The management plugin's address and credentials. */
export interface ManagementApi {
  /** `http://127.0.0.1:15672` */
  readonly origin: string;
  readonly user: string;
  readonly password: string;
  readonly tls?: TlsTrust;
  readonly signal: AbortSignal;
}

/** The broker denied the login or the operation. */
export class AccessDeniedError extends Error {}

const count = z.number().catch(0);
const optionalCount = z.number().optional().catch(undefined);
const optionalFlag = z.boolean().optional().catch(undefined);

const overviewForm = z.object({
  rabbitmq_version: z.string(),
  cluster_name: z.string().catch(''),
  node: z.string(),
  object_totals: z
    .object({ connections: count, channels: count, consumers: count, queues: count })
    .partial()
    .catch({}),
  queue_totals: z
    .object({ messages: count, messages_ready: count, messages_unacknowledged: count })
    .partial()
    .catch({}),
  message_stats: z.record(z.string(), z.unknown()).catch({}),
});

const nodeForm = z.object({
  uptime: optionalCount,
  mem_used: optionalCount,
  mem_limit: optionalCount,
  mem_alarm: optionalFlag,
  disk_free: optionalCount,
  disk_free_limit: optionalCount,
  disk_free_alarm: optionalFlag,
  fd_used: optionalCount,
  fd_total: optionalCount,
  proc_used: optionalCount,
  partitions: z.array(z.unknown()).catch([]),
});

/** A newly started server has no statistics, which Erlang encodes as an empty list. */
const youngNode = z.preprocess((value) => (Array.isArray(value) ? {} : value), nodeForm);

const membersForm = z.array(z.object({ name: z.string(), running: optionalFlag }));

const queuesForm = z.object({
  total_count: optionalCount,
  items: z.array(
    z.object({
      name: z.string(),
      vhost: z.string(),
      type: z.string().catch('classic'),
      messages: count,
      messages_ready: count,
      messages_unacknowledged: count,
      consumers: count,
      exclusive: z.boolean().catch(false),
      auto_delete: z.boolean().catch(false),
    }),
  ),
});

export interface ManagementReadings {
  readonly overview: z.output<typeof overviewForm>;
  readonly node: z.output<typeof nodeForm>;
  readonly queues: z.output<typeof queuesForm>['items'];
  /** Queues in the virtual hosts where the user has permissions. */
  readonly visibleQueues: number;
  readonly members: z.output<typeof membersForm>;
}

/** Only this many of the longest queues are reported individually. */
const QUEUES_MAX = 100;

/** @throws {ServiceFault} {@link AccessDeniedError} */
export async function readManagement(api: ManagementApi): Promise<ManagementReadings> {
  const overview = await get(
    api,
    'overview?columns=rabbitmq_version,cluster_name,node,object_totals,queue_totals,message_stats',
    overviewForm,
  );
  const columns = Object.keys(nodeForm.shape).join(',');
  const name = encodeURIComponent(overview.node);
  const node = await get(api, `nodes/${name}?columns=${columns}`, youngNode);
  const queues = await longestQueues(api);
  const members = await get(api, 'nodes?columns=name,running', membersForm);
  return { overview, node, members, ...queues };
}

/** Streams keep their messages, so they could fill the first pages and hide every backlog. */
async function longestQueues(
  api: ManagementApi,
): Promise<Pick<ManagementReadings, 'queues' | 'visibleQueues'>> {
  const columns = Object.keys(queuesForm.shape.items.element.shape).join(',');
  const order = `page_size=${QUEUES_MAX}&sort=messages&sort_reverse=true&columns=${columns}`;
  const queues: ManagementReadings['queues'] = [];
  for (let page = 1; ; page++) {
    const { items, total_count: total = items.length } = await get(
      api,
      `queues?page=${page}&${order}`,
      queuesForm,
    );
    queues.push(...items.filter(({ type }) => page === 1 || type !== 'stream'));
    const isEnough = queues.filter(({ type }) => type !== 'stream').length >= QUEUES_MAX / 2;
    if (isEnough || page * QUEUES_MAX >= total || !items.at(-1)?.messages)
      return { queues, visibleQueues: total };
  }
}

async function get<Form extends z.ZodType>(
  { origin, user, password, tls, signal }: ManagementApi,
  path: string,
  form: Form,
): Promise<z.output<Form>> {
  const credentials = Buffer.from(`${user}:${password}`).toString('base64');
  const headers = { authorization: `Basic ${credentials}` };
  const url = `${origin}/api/${path}`;
  const { status, text } = await fetchText({ url, headers, signal, ...(tls && { tls }) });
  if (status === 401 || status === 403) throw new AccessDeniedError(reasonIn(text));
  const read = form.safeParse(parseJson(text));
  if (status === 200 && read.success) return read.data;
  const what = status === 200 ? 'an invalid management API response' : `HTTP ${status}`;
  const [resource] = path.split('?', 1);
  const message = `${origin} returned ${what} for ${resource}`;
  // Other resources also depend on the other members of a cluster.
  throw status >= 500 && resource === 'overview'
    ? new ServiceError('broken', message)
    : new Error(message);
}

function reasonIn(text: string): string {
  const { reason } = Object(parseJson(text)) as { reason?: unknown };
  return typeof reason === 'string' ? reason.slice(0, 200) : 'not authorised';
}
