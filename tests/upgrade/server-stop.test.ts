// Covers: server/alerting, server/open-server.ts
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Deployment } from './support/deployment';
import { CURRENT } from './support/paths';
import { createAccounts, createChannel } from './support/populate';
import { eventually } from './support/processes';

test('a server that stops right after a message leaves its notifiers with that message', async () => {
  const deployment = new Deployment();
  onTestFinished(() => deployment.close());
  const server = await deployment.server(CURRENT, 'server');
  await server.start();
  await createAccounts(server);
  await createChannel(server, await deployment.receiveWebhooks());
  const agent = deployment.agent(CURRENT, 'web');
  await agent.join((await server.mutate('enrolment.create', {})).joinString);
  await agent.start();
  const stored = () =>
    JSON.parse(readFileSync(join(agent.directory, 'alerts/orders.json'), 'utf8'));
  await eventually(async () => expect(stored().channels).toHaveLength(1));

  const result = JSON.stringify({ state: 'critical', output: 'declined' });
  await agent.api('/v1/checks/shop.payments/result', 'POST', result);
  await vi.waitUntil(() => deployment.webhooks.length > 0, { timeout: 120_000, interval: 20 });
  await server.stop();

  await expect
    .poll(() => stored().told.told, { timeout: 15_000 })
    .toEqual([expect.objectContaining({ messages: 1 })]);
  expect(stored().told.told[0].isUndelivered).toBeUndefined();
}, 300_000);
