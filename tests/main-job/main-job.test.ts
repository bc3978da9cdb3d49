// Covers: agent, common, packs, prisma, scripts, server
import { chmodSync, rmSync, writeFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { createClient } from 'opsbro/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { SHORT_RUN_ENVIRONMENT } from '../support/short-run-flags';
import { Deployment } from '../upgrade/support/deployment';
import { createAccounts } from '../upgrade/support/populate';
import { releasePorts } from '../upgrade/support/reserve-port';
import { WITHOUT_DASHBOARD } from '../upgrade/support/without-dashboard';
import { install } from './installation';

const POLL = { timeout: 100_000, interval: 500 };

const deployment = new Deployment();
const installation = join(deployment.directory, 'opsbro');
const agents = ['web-1', 'web-2'].map((name) => deployment.agent(installation, name));
const settingsFile = join(deployment.directory, 'shop.conf');
let client: ReturnType<typeof createClient>;

const file = (path: string, definition: object) => ({ path, text: stringify(definition) });

beforeAll(async () => {
  await install(installation);
  const server = await deployment.server(installation, 'server');
  server.variables.NODE_OPTIONS = `${SHORT_RUN_ENVIRONMENT.NODE_OPTIONS} ${WITHOUT_DASHBOARD}`;
  await server.start();
  await createAccounts(server);
  const address = await deployment.receiveWebhooks();
  await server.mutate('channels.save', {
    name: 'ops',
    kind: 'webhook',
    values: { address },
    terms: {},
  });
  await server.mutate('zones.switchGossip', { name: 'default', isOn: true });
  const scopes = ['*:read', 'packs:write'];
  const { token } = await server.mutate('tokens.create', { name: 'ci', scopes, expiresInDays: 1 });
  const built = await import(
    pathToFileURL(join(installation, 'dist/client/create-client.mjs')).href
  );
  client = built.createClient({ url: server.url, token });

  writeFileSync(settingsFile, '');
  chmodSync(settingsFile, 0o644);
  const rules = [{ name: 'private', 'file-rights': { file: settingsFile, permissions: '0600' } }];
  const changes = [
    file('shop/pack.yaml', { name: 'shop', version: '1.0.0', summary: 'The shop' }),
    file('shop/compliance/settings.yaml', { summary: 'Settings', mode: 'audit', rules }),
  ];
  await server.call('packs.push', { scope: 'global', base: 0, changes, reason: 'Audit' });

  const { joinString } = await server.mutate('enrolment.create', { note: 'web', usesMax: 2 });
  const joinFile = join(deployment.directory, 'join');
  writeFileSync(joinFile, joinString, { mode: 0o600 });
  for (const [index, agent] of agents.entries()) {
    await agent.configure({ packs: undefined, groups: index === 0 ? ['paid'] : [] });
    await agent.cli('agent', 'join', '--join-file', joinFile);
    await agent.start();
  }
}, 400_000);

afterAll(async () => {
  await deployment.close();
  releasePorts();
});

test('two agents find each other through gossip', async () => {
  for (const agent of agents) {
    const members = async () =>
      (await agent.api('/v1/members')).map(({ card, state }) => `${card.name} ${state}`).sort();
    await expect.poll(members, POLL).toEqual(['web-1 alive', 'web-2 alive']);
  }
});

test("the client reads each node's memory size", async () => {
  async function sizes() {
    const { series } = await client.metrics.instantQuery.query({ query: 'memory_memtotal * 1024' });
    return Object.fromEntries(series.map(({ labels, value }) => [labels.node, value / totalmem()]));
  }
  const whole = expect.closeTo(1);
  await expect.poll(sizes, POLL).toEqual({ 'web-1': whole, 'web-2': whole });
});

test('the client reads a failing rule with its evidence', async () => {
  const rule = () => client.compliance.rule.query({ rules: 'shop.settings', rule: 'private' });
  const failing = { state: 'drifted', differences: [{ expected: '600', found: '644' }] };
  await expect.poll(rule, POLL).toMatchObject({ members: [failing, failing] });
});

test('a deployed check passes, and its failure on one node reaches the webhook', async () => {
  const check = 'shop.licence';
  const licence = join(deployment.directory, 'licence');
  writeFileSync(licence, '');
  const change = file('shop/checks/licence.yaml', {
    summary: 'The licence is installed',
    critical_if: `is_in_group('paid') and not file_exists(${JSON.stringify(licence)})`,
    interval: '1s',
  });
  await client.packs.push.mutate({ scope: 'global', base: 1, changes: [change], reason: 'Check' });
  await expect
    .poll(() => client.checks.list.query({ check }), POLL)
    .toMatchObject({ rows: [{ state: 'ok' }, { state: 'ok' }] });
  expect(deployment.webhooks).toEqual([]);

  rmSync(licence);
  const notified = () =>
    deployment.webhooks
      .flatMap(({ body }) => JSON.parse(body).data.incidents)
      .flatMap(({ changes }) => changes)
      .map((each) => `${each.nodeName} ${each.check} ${each.to}`)
      .sort();
  await expect.poll(notified, POLL).toEqual([`web-1 ${check} critical`]);
});
