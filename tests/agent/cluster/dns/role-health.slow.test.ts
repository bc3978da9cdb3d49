import { Resolver } from 'node:dns/promises';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { startDns } from '@/agent/cluster/dns/dns-module';
import { seededRandom } from '@/common/base/random';
import { freePort } from '@/tests/agent/api/http-port/port-rig';
import { FakeClock } from '../../../support/fake-clock';
import { memberIdOf, viewOf } from '../../../support/member-view';
import { QuietLog } from '../../../support/quiet-log';

const ROLE = 'site.shop';
const NAME = `${ROLE}.role.opsbro`;

/** Members 1 and 2 of this zone have not yet responded to the request for their role health. */
async function start(agentVersion = '0.3.0') {
  const clock = new FakeClock();
  const views = ['default', 'default', 'paris'].map((zone, at) =>
    viewOf(at + 1, {
      metadata: { zone, agentVersion, roles: [zone === 'paris' ? 'site.far' : ROLE] },
    }),
  );
  const gossip = { members: () => views, self: views[0] };
  const requests = new Map();
  const port = await freePort();
  const dataDirectory = mkdtempSync(join(tmpdir(), 'opsbro-dns-'));
  onTestFinished(() => rmSync(dataDirectory, { recursive: true, force: true }));
  const module = await startDns({
    ...{ clock, random: seededRandom(1), log: new QuietLog() },
    config: {
      dataDirectory,
      dns: { address: '127.0.0.1', port, domain: 'opsbro', ttl: 0, ports: { [ROLE]: 80 } },
    },
    cluster: { membership: gossip, requireGossip: () => ({ gossip }) },
    peers: {
      zone: 'default',
      alive: () => views.slice(0, 2).map(({ metadata }) => metadata),
      request: (id) => new Promise((resolve, reject) => requests.set(id, { resolve, reject })),
    },
  });
  onTestFinished(() => module.stop());
  await clock.advance(1_000);
  return {
    module,
    views,
    clock,
    lookUp(name = NAME, type = 'A') {
      const resolver = new Resolver({ tries: 1, timeout: 60_000 });
      resolver.setServers([`127.0.0.1:${port}`]);
      return resolver.resolve(name, type).catch(({ code }) => code);
    },
    async respond(member: number, passingRoles?: string[]) {
      const { resolve, reject } = requests.get(memberIdOf(member));
      if (passingRoles === undefined) reject(new Error('unknown topic'));
      else resolve({ passingRoles, checks: [] });
      await new Promise(setImmediate);
      await clock.advance(1_000);
    },
  };
}

test.each([
  [NAME, 'A'],
  [`${ROLE}.role.default.opsbro`, 'A'],
  [`_http._tcp.${NAME}`, 'SRV'],
])('%s is neither passing nor empty before its members respond', async (name, type) => {
  const { lookUp } = await start();
  expect(await lookUp(name, type)).toBe('ESERVFAIL');
});

test('only members that reported a passing role are listed', async () => {
  const { module, lookUp, respond } = await start();
  await respond(1, [ROLE]);
  expect(await lookUp()).toEqual(['192.0.2.1']);
  expect(module.names()).toContainEqual({ name: NAME, addresses: ['192.0.2.1'] });
  expect(module.httpSd(new URLSearchParams({ role: ROLE }))).toMatchObject([
    { targets: ['192.0.2.1:80'] },
  ]);
});

test('a role has no records once all of its members report a failure', async () => {
  const { lookUp, respond } = await start();
  await respond(1, []);
  expect(await lookUp()).toBe('ESERVFAIL');
  await respond(2, []);
  expect(await lookUp()).toBe('ENODATA');
});

test('critical checks decide for an older agent', async () => {
  const { lookUp, respond } = await start('0.1.0');
  await respond(1);
  expect(await lookUp()).toEqual(['192.0.2.1']);
});

test('a failed first request is repeated, and a member that never responds is not listed', async () => {
  const { clock, lookUp, respond } = await start();
  await respond(1);
  await respond(2);
  expect(await lookUp()).toBe('ESERVFAIL');
  await respond(1, [ROLE]);
  expect(await lookUp()).toEqual(['192.0.2.1']);
  await clock.advance(15_000);
  await respond(2);
  expect(await lookUp()).toEqual(['192.0.2.1']);
});

test.each([
  ['ok', 2],
  ['critical', 1],
  ['warning', 1],
  ['unknown', 1],
])('a failed request after a new %s check leaves %i members', async (state, count) => {
  const { clock, views, lookUp, respond } = await start();
  await respond(1, [ROLE]);
  await respond(2, [ROLE]);
  const { metadata } = views[1];
  Object.assign(metadata, { incarnation: 4, checks: { ...metadata.checks, [state]: 1 } });
  await clock.advance(1_000);
  await respond(2);
  expect(await lookUp()).toHaveLength(count);
});

test('groups and other zones do not wait for role health', async () => {
  const { lookUp } = await start();
  expect(await lookUp('web.group.opsbro')).toHaveLength(3);
  expect(await lookUp('site.far.role.opsbro')).toEqual(['192.0.2.3']);
});
