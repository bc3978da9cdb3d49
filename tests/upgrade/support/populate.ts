import { randomBytes } from 'node:crypto';
import { expect } from 'vitest';
import type { AgentUnderTest } from './agent-under-test';
import { eventually } from './processes';
import { PASSWORD, type ServerUnderTest } from './server-under-test';

export const ADMIN = 'admin@example.org';
export const OPERATOR = 'operator@example.org';
const HOUR_MS = 3_600_000;

export type Populated = Awaited<ReturnType<typeof populate>>;

/** Starts an empty server and agent and fills them through the public API. Times are relative to now. */
export async function populate(server: ServerUnderTest, agent: AgentUnderTest, webhookUrl: string) {
  await server.start();
  const accounts = await createAccounts(server);
  const channel = await createChannel(server, webhookUrl);
  await createConfiguration(server);
  const { joinString } = await server.mutate('enrolment.create', { note: 'fleet', usesMax: 5 });
  const joined = await agent.join(joinString);
  await agent.start();
  const { nodeId } = await agent.api('/v1/agent');
  await eventually(async () => {
    expect(await server.query('packs.nodes', { scope: 'global' })).toMatchObject([{ revision: 2 }]);
    expect(await agent.evaluate('{{collector.queue.depth}}')).toBe(32);
  });
  await agent.cli('kv-store', 'put', 'shop/motto', 'crème-brûlée');
  await agent.cli('kv-store', 'put', 'shop/deleted', 'gone');
  await agent.api('/v1/kv/shop/deleted', 'DELETE');
  await agent.cli('ts', 'put', 'shop.online', '12.5');
  const samples = await writeSamples(server);
  const incidentId = await openIncident(server, nodeId);
  return { ...accounts, ...channel, joinString, joined, nodeId, samples, incidentId };
}

export async function createAccounts(server: ServerUnderTest) {
  const codeOf = ({ link }: { link: string }) => new URL(link).hash.slice(1);
  const code = codeOf(await server.cli('setup-link'));
  await server.mutate('auth.setUp', { code, name: 'Admin', email: ADMIN, password: PASSWORD });
  server.cookie = await server.signIn(ADMIN);
  await server.mutate('account.prove', { password: PASSWORD });
  const invite = await server.mutate('users.invite', {
    name: 'Operator',
    email: OPERATOR,
    role: 'operator',
  });
  await server.mutate('auth.acceptInvite', {
    code: codeOf(invite),
    name: 'Operator',
    password: PASSWORD,
  });
  const createToken = (name: string) =>
    server.mutate('tokens.create', { name, scopes: ['*:read'], expiresInDays: 30 });
  const { token } = await createToken('reader');
  const revoked = await createToken('revoked');
  await server.mutate('tokens.revoke', { tokenId: revoked.id });
  return { token, revokedToken: revoked.token };
}

export async function createChannel(server: ServerUnderTest, address: string) {
  const webhookKey = randomBytes(32);
  const channel = { name: 'pager', kind: 'webhook', values: { address }, terms: { hourlyMax: 77 } };
  const values = { address, secret: `whsec_${webhookKey.toString('base64')}` };
  const { id } = await server.mutate('channels.save', { ...channel, values });
  const steps = [{ afterMs: 0, channelIds: [id] }];
  await server.mutate('routes.save', { name: 'everything', matcher: {}, steps, gatherMs: 0 });
  return { channel: { ...channel, id }, webhookKey };
}

export function depthChange(depth: number) {
  return { path: 'shop/parameters.yaml', text: `depth: ${depth}\n` };
}

async function createConfiguration(server: ServerUnderTest): Promise<void> {
  for (const base of [0, 1]) {
    await server.mutate('packs.push', {
      scope: 'global',
      base,
      changes: [depthChange(31 + base)],
      reason: `change-${base}`,
    });
  }
  await server.mutate('zones.create', { name: 'east', note: 'second-site', parent: null });
  await server.mutate('zones.switchGossip', { name: 'default', isOn: true });
  await server.mutate('silences.create', {
    matcher: { group: 'db' },
    reason: 'migration',
    startsMs: Date.now(),
    durationMs: 24 * HOUR_MS,
  });
  await server.mutate('compliance.waive', {
    rules: 'shop.files',
    group: 'db',
    reason: 'legacy',
    owner: 'ops',
    expiresMs: Date.now() + 24 * HOUR_MS,
  });
  await server.mutate('dashboards.save', {
    name: 'sales',
    text: 'title: Sales\npanels: [{title: Orders, targets: [orders]}]\n',
  });
}

/** Six hours at one sample a minute, so that some hours are complete and one is still open. */
async function writeSamples(server: ServerUnderTest) {
  const startMs = Math.floor(Date.now() / 60_000) * 60_000 - 6 * HOUR_MS;
  const samples = Array.from(
    { length: 360 },
    (_, index) => [startMs + index * 60_000, index * 1.25 - 7] as const,
  );
  const series = [{ labels: { __name__: 'orders', shop: 'east' }, samples }];
  expect(await server.mutate('metrics.write', { series })).toMatchObject({ samples: 360 });
  return samples;
}

async function openIncident(server: ServerUnderTest, nodeId: string): Promise<number> {
  await server.mutate('checks.tell', {
    nodeId,
    check: 'shop.payments',
    state: 'critical',
    output: 'declined',
  });
  const id = await eventually(async () => {
    const { rows } = await server.query('alerts.list', { check: 'shop.payments' });
    expect(rows).toHaveLength(1);
    const { deliveries } = await server.query('alerts.one', { id: rows[0].id });
    expect(deliveries).not.toEqual([]);
    return rows[0].id;
  });
  await server.mutate('alerts.note', { id, text: 'provider-outage' });
  await server.mutate('alerts.acknowledge', { id, comment: 'investigating' });
  return id;
}
