import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { COMMUNITY } from '../support/snmp-agents';
import { commandJson } from './support/command-json';
import { Deployment } from './support/deployment';
import { jsonPaths } from './support/field-paths';
import { CURRENT, RELEASE_3 } from './support/paths';
import { ADMIN, type Populated, populate } from './support/populate';
import { populateRelease2 } from './support/populate-release-2';
import { populateRelease3 } from './support/populate-release-3';
import { KUMA_FILE, populateRelease4 } from './support/populate-release-4';
import { cliJson, eventually } from './support/processes';
import type { ServerUnderTest } from './support/server-under-test';
import { expectNothingRemoved, fixtureLines, released } from './support/snapshot';

const deployment = new Deployment();
const agent = deployment.agent(CURRENT, 'web-1');
const notifier = join(deployment.directory, 'notify.sh');
let server: ServerUnderTest;
let data: Populated;
/** The values of the placeholders in routes and commands. */
let placeholders: Record<string, string>;

const expand = (text: string) => text.replace(/\b[A-Z]+\b/g, (name) => placeholders[name] ?? name);
const keysOf = (name: string, value: unknown) =>
  jsonPaths(name, value, [data.nodeId, deployment.directory]);

beforeAll(async () => {
  writeFileSync(notifier, '#!/bin/sh\nenv > "$0.env"\ncat > "$0.json"\n', { mode: 0o700 });
  server = await deployment.server(CURRENT, 'server');
  server.hasDashboard = true;
  server.variables.OPSBRO_ALERTS_PROGRAMS = notifier;
  data = await populate(server, agent, await deployment.receiveWebhooks());
  await populateRelease2(server, agent);
  const { version, device } = await populateRelease3(deployment, server, agent);
  await populateRelease4(deployment, server, agent);
  writeFileSync(join(deployment.directory, 'community'), COMMUNITY, { mode: 0o600 });
  placeholders = {
    TMP: deployment.directory,
    FIXTURES: RELEASE_3.fixtures,
    KUMA: KUMA_FILE,
    DEVICE: device.address,
    VERSION: version,
  };
  await eventually(async () => {
    expect(deployment.webhooks.map(({ body }) => body).join()).toContain('"item":');
    expect(await agent.api('/v1/history/compliance')).not.toEqual([]);
    expect(await agent.api('/v1/history/generators')).not.toEqual([]);
  });
});

afterAll(() => deployment.close());

test.each([
  ['server-routes', () => server.url],
  ['agent-port-routes', () => agent.url],
])('HTTP status of %s', async (area, origin) => {
  const entries = [];
  for (const entry of released(area)) {
    const [method = '', path = ''] = entry.split(' ');
    const headers = {
      authorization: `Bearer ${data.token}`,
      'content-type': 'application/x-www-form-urlencoded',
    };
    const response = await fetch(origin() + expand(path), { method, headers, redirect: 'manual' });
    await response.arrayBuffer();
    entries.push(`${method} ${path} ${response.status}`);
  }
  expectNothingRemoved(area, entries);
});

test('the subscription WebSocket', async () => {
  const socket = new WebSocket(`${server.url}/ws`, {
    origin: server.url,
    headers: { cookie: server.cookie },
  });
  await once(socket, 'open');
  expect(socket.readyState).toBe(WebSocket.OPEN);
  socket.terminate();
});

test('JSON keys of commands', async () => {
  const entries = keysOf('agent join $', data.joined);
  for (const line of fixtureLines('json-commands.txt')) {
    const args = line.split(' ').map(expand);
    const output = await commandJson(args, (args[0] === 'server' ? server : agent).variables);
    entries.push(...keysOf(`${line} $`, output));
  }
  const variables = { ...agent.variables, OPSBRO_URL: server.url, OPSBRO_TOKEN: data.token };
  const incident = await cliJson(CURRENT, ['alerts', 'show', String(data.incidentId)], variables);
  expectNothingRemoved('command-json', [...entries, ...keysOf('alerts show $', incident)]);
});

test('JSON keys of the local API', async () => {
  const entries = [];
  for (const path of new Set(released('local-json').map((entry) => entry.replace(/ .*/, '')))) {
    entries.push(...keysOf(`${path} $`, await agent.api(path)));
  }
  expectNothingRemoved('local-json', entries);
});

test('webhook payload and the environment of notification programs', async () => {
  const { id } = await server.query('auth.me');
  await server.cli(
    'call',
    'users.edit',
    JSON.stringify({ userId: id, role: 'admin', grants: ['exec'], disabled: false }),
  );
  server.cookie = await server.signIn(ADMIN);
  const channel = { name: 'script', kind: 'exec', values: { command: notifier }, terms: {} };
  expect(await server.mutate('channels.test', channel)).toMatchObject({ isDelivered: true });
  expectNothingRemoved('notifications', [
    ...(readFileSync(`${notifier}.env`, 'utf8').match(/^OPSBRO_\w+/gm) ?? []),
    ...keysOf('stdin $', JSON.parse(readFileSync(`${notifier}.json`, 'utf8'))),
    ...deployment.webhooks.flatMap(({ body }) => keysOf('webhook $', JSON.parse(body))),
  ]);
});

test.each(['OPSBRO_JOIN', 'OPSBRO_JOIN_FILE'])('%s enrols an agent at its start', async (name) => {
  const joining = deployment.agent(CURRENT, name.toLowerCase());
  await joining.configure();
  const file = `${joining.directory}.join`;
  writeFileSync(file, data.joinString, { mode: 0o600 });
  Object.assign(joining.variables, { [name]: name === 'OPSBRO_JOIN' ? data.joinString : file });
  await joining.start();
  const { nodeId } = await joining.api('/v1/agent');
  const { rows } = await server.query('nodes.list', {});
  expect(rows).toContainEqual(expect.objectContaining({ id: nodeId }));
});
