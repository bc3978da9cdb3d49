import type { AgentUnderTest } from './agent-under-test';
import type { Populated } from './populate';
import type { Untyped } from './processes';
import type { ServerUnderTest } from './server-under-test';

/** Fields that change while the programs run. */
const VOLATILE = new Set([
  'lastUsedMs',
  'lastAddress',
  'lastReportMs',
  'isLive',
  'peers',
  'vitals',
  'clockSkewMs',
  'agentVersion',
  'counts',
  // The stopped agent raises a new alert, which a route matches and a channel delivers.
  'matching',
  'deliveredMs',
  'serverAlert',
  'health',
  // No node polls the device while the agent is stopped.
  'deviceState',
  // These count only nodes that are online.
  'convergence',
  'running',
]);

/** Drops volatile fields and generated sentences. The values that `populate` writes have no spaces. */
function stable(value: unknown): Untyped {
  const isProse = (item: unknown) => typeof item === 'string' && item.includes(' ');
  return JSON.parse(
    JSON.stringify(value, (key, item) => (VOLATILE.has(key) || isProse(item) ? undefined : item)),
  );
}

export async function serverState(
  server: ServerUnderTest,
  { nodeId, incidentId }: Populated,
): Promise<Untyped> {
  const scope = 'global';
  const queries = {
    'users.list': undefined,
    'tokens.list': { all: true },
    'enrolment.tokens': undefined,
    'enrolment.keys': undefined,
    'channels.list': undefined,
    'routes.list': undefined,
    'silences.list': {},
    'compliance.waivers': undefined,
    'compliance.history': { nodeId },
    'dashboards.list': undefined,
    'zones.list': undefined,
    'nodes.list': {},
    'checks.history': { nodeId },
    'packs.history': { scope },
    'packs.nodes': { scope },
  };
  const state: Record<string, unknown> = {};
  for (const [path, input] of Object.entries(queries))
    state[path] = await server.query(path, input);
  // The upgrade adds this one, which has a test of its own.
  state['silences.list'] = (state['silences.list'] as Untyped[]).filter(
    (silence) => silence.id !== 'upgrade-0-5-0',
  );
  const { id, severity, openedMs, closedMs, node, check, ack, events, deliveries } =
    await server.query('alerts.one', { id: incidentId });
  return stable({
    ...state,
    incident: { id, severity, openedMs, closedMs, node, check, ack, events, deliveries },
  });
}

export async function agentState(agent: AgentUnderTest): Promise<Untyped> {
  const { nodeId, publicKey, name } = await agent.api('/v1/agent');
  return stable({
    nodeId,
    publicKey,
    name,
    kv: await agent.api('/v1/kv'),
    zones: await agent.api('/v1/zones'),
    samples: (await agent.cli('ts', 'dump', `${name}.shop.online`)).samples,
    parameters: (await agent.cli('packs', 'parameters', 'get', 'shop')).map(
      ({ value, level }: Untyped) => ({ value, level }),
    ),
  });
}

export async function outboxLength(agent: AgentUnderTest): Promise<number> {
  return (await agent.api('/v1/agent')).uplink.outbox.reports;
}

/** The last seven hours of a series as [time in ms, sum], for each 10-second interval with samples. */
export async function storedSamples(
  server: ServerUnderTest,
  token: string,
  selector: string,
): Promise<number[][]> {
  const end = Math.ceil(Date.now() / 10_000) * 10;
  const query = new URLSearchParams({
    query: `sum_over_time(${selector}[10s])`,
    start: String(end - 7 * 3_600),
    end: String(end),
    step: '10',
  });
  const response = await fetch(`${server.url}/api/prometheus/api/v1/query_range?${query}`, {
    headers: { authorization: `Bearer ${token}` },
  });
  if (!response.ok) throw new Error(`Query ${selector} failed: ${await response.text()}`);
  const { data } = await response.json();
  return data.result.flatMap(({ values }: Untyped) =>
    values.map(([seconds, value]: Untyped) => [Math.round(seconds * 1_000), Number(value)]),
  );
}
