import { createHmac } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startPostgres } from '@/scripts/lib/postgres.mjs';
import type { AgentUnderTest } from './support/agent-under-test';
import { Deployment } from './support/deployment';
import { jsonPaths } from './support/field-paths';
import { CURRENT, RELEASES } from './support/paths';
import { ADMIN, depthChange, OPERATOR, type Populated } from './support/populate';
import { monitorState, release2State } from './support/populate-release-2';
import type { Untyped } from './support/processes';
import { PASSWORD, type ServerUnderTest } from './support/server-under-test';
import { expectNothingRemoved } from './support/snapshot';
import { agentState, outboxLength, serverState, storedSamples } from './support/stored-state';
import { writeReleaseData } from './support/write-release-data';

const postgres = await startPostgres();
const cases = RELEASES.flatMap((release) => [
  { release, database: 'embedded', deployment: new Deployment() },
  { release, database: 'PostgreSQL', deployment: new Deployment(postgres.url) },
]);
type Written = Awaited<ReturnType<typeof writeReleaseData>>;
const written = new Map<Deployment, Written>();

// Each release waits a minute for its first chunks, so they all run at the same time.
beforeAll(async () => {
  await Promise.all(
    cases.map(async ({ deployment, release }) =>
      written.set(deployment, await writeReleaseData(deployment, release)),
    ),
  );
});

afterAll(async () => {
  await Promise.all(cases.map(({ deployment }) => deployment.close()));
  postgres.stop();
});

describe.each(cases)('release $release.number, $database database', ({ release, deployment }) => {
  let backup: string;
  let agent: AgentUnderTest;
  let oldAgent: AgentUnderTest;
  let original: ServerUnderTest;
  let data: Populated;
  let before: Untyped;
  const sinceRelease2 = (title: string, run: () => Promise<void>) => {
    if (release.number >= 2) test(title, run);
  };
  const values = async (selector: string) =>
    (await storedSamples(original, data.token, selector)).map(([, value]) => value);

  beforeAll(() => {
    ({ backup, agent, oldAgent, original, data, before } = written.get(deployment) as Written);
  });
  afterAll(() => deployment.close());

  async function openDataDirectory() {
    await original.start();
    await original.mutate('account.prove', { password: PASSWORD });
    const state = await serverState(original, data);
    return {
      server: original,
      state,
      expected: before.server,
      token: data.token,
      revoked: data.revokedToken,
    };
  }

  /** By design, a restore ends all sessions and revokes all tokens. */
  async function restoreBackup() {
    const server = await deployment.server(CURRENT, 'restored');
    const restored = await server.cli('restore', backup);
    // The output lists the backup's tables, and only the latest release has all of them.
    if (release === RELEASES.at(-1)) expectNothingRemoved('restore-json', jsonPaths('$', restored));
    await server.start();
    server.cookie = await server.signIn(ADMIN);
    await server.mutate('account.prove', { password: PASSWORD });
    const expected = structuredClone(before.server);
    for (const row of expected['tokens.list']) row.revoked = true;
    for (const row of expected['enrolment.tokens'])
      Object.assign(row, { revoked: true, state: 'revoked' });
    expected['users.list'] = expected['users.list'].map(
      ({ sessions, lastSignInMs, ...user }: Untyped) => user,
    );
    // Release 1 did not write custom dashboards, which are files, into its backups.
    const listed = expected['dashboards.list'];
    if (release.number === 1)
      listed.dashboards = listed.dashboards.filter(({ pack }: Untyped) => pack !== null);
    const state = await serverState(server, data);
    const { token } = await server.mutate('tokens.create', {
      name: 'new',
      scopes: ['*:read'],
      expiresInDays: 30,
    });
    return { server, state, expected, token, revoked: data.token };
  }

  describe.each([
    ['data directory', openDataDirectory],
    ['backup', restoreBackup],
  ])('a server %s', (_, open) => {
    let server: ServerUnderTest;
    let opened: Awaited<ReturnType<typeof open>>;

    beforeAll(async () => {
      opened = await open();
      server = opened.server;
    });
    afterAll(() => server?.stop());

    test('keeps accounts, nodes, the incident and all configuration', () => {
      for (const [name, rows] of Object.entries(before.server)) expect(rows, name).not.toEqual([]);
      expect(before.server.incident.ack).toMatchObject({ comment: 'investigating' });
      expect(opened.state).toMatchObject(opened.expected);
    });

    test.each([
      [ADMIN, 'admin'],
      [OPERATOR, 'operator'],
    ])('accepts the password of %s', async (email, role) => {
      const cookie = await server.signIn(email);
      expect(await server.query('auth.me', undefined, { cookie })).toMatchObject({ email, role });
    });

    test('accepts the API token and rejects the revoked one', async () => {
      const list = (token: string) =>
        server.query('nodes.list', {}, { authorization: `Bearer ${token}` });
      expect(await list(opened.token)).toMatchObject({ total: 2 });
      await expect(list(opened.revoked)).rejects.toThrow('HTTP 401');
    });

    sinceRelease2('keeps overrides, monitors, heartbeat URLs and the status page', async () => {
      expect(before.release2.levels).toMatchObject([{}, { values: { limit: 7 }, applies: true }]);
      expect(await release2State(server, data.nodeId)).toMatchObject(before.release2);
      expect((await fetch(server.url + before.release2.monitors[0].heartbeatPath)).status).toBe(
        200,
      );
      await expect.poll(() => monitorState(server, 'nightly')).toBe('ok');
    });

    test('keeps every sample', async () => {
      expect(await storedSamples(server, opened.token, 'orders{shop="east"}')).toEqual(
        data.samples,
      );
      expect(before.collected).not.toEqual([]);
      expect(await storedSamples(server, opened.token, 'queue_depth')).toEqual(before.collected);
      expect(await storedSamples(server, opened.token, 'shop_offline')).toEqual([]);
    });

    test.each([1, 2])('keeps the files of revision %i', async (revision) => {
      const { files } = await server.query('packs.files', { scope: 'global', revision });
      expect(files).toMatchObject([depthChange(30 + revision)]);
    });

    test('signs a notification with the stored channel secret', async () => {
      deployment.webhooks.length = 0;
      expect(await server.mutate('channels.test', data.channel)).toMatchObject({
        isDelivered: true,
      });
      expect(deployment.webhooks).not.toEqual([]);
      for (const { headers, body } of deployment.webhooks) {
        const signed = `${headers['webhook-id']}.${headers['webhook-timestamp']}.${body}`;
        const signature = createHmac('sha256', data.webhookKey).update(signed).digest('base64');
        expect(headers['webhook-signature']).toBe(`v1,${signature}`);
      }
    });

    test('keeps the audit chain and extends it', async () => {
      await server.mutate('zones.create', { name: 'west', note: '', parent: null });
      const { entries } = await server.query('audit.list', { limit: 100 });
      expect(entries.length).toBeGreaterThan(before.audit.length);
      expect(entries.slice(-before.audit.length)).toMatchObject(before.audit);
      expect(await server.query('audit.verify')).toMatchObject({
        ok: true,
        headMatches: true,
        entries: entries.length,
      });
    });
  });

  describe('an agent data directory', () => {
    beforeAll(async () => {
      agent.installation = CURRENT;
      await agent.start();
    });

    test('keeps identity, keys, KV entries, samples and deployed packs without a server', async () => {
      expect(before.agent.kv).toMatchObject([{ key: 'shop/motto', value: 'crème-brûlée' }]);
      expect(before.agent.parameters).toEqual([{ value: 32, level: 'global' }]);
      expect(before.agent.samples).toEqual([[expect.any(Number), 12.5]]);
      expect(await agentState(agent)).toMatchObject(before.agent);
      expect(await outboxLength(agent)).toBeGreaterThanOrEqual(before.outboxLength);
    });

    sinceRelease2('keeps the override', async () => {
      await expect
        .poll(() => agent.api('/v1/checks/stock.level/run', 'POST'))
        .toMatchObject({ state: 'warning' });
    });

    test('keeps the check history', async () => {
      const history = await agent.api('/v1/history/checks');
      expect(before.checkHistory).not.toEqual([]);
      expect(history.slice(0, before.checkHistory.length)).toMatchObject(before.checkHistory);
    });

    test('runs the collector and function of a custom pack', async () => {
      await expect
        .poll(() => agent.cli('evaluator', 'eval', 'doubled({{collector.queue.depth}})'))
        .toMatchObject({ value: 64 });
    });

    describe('with the current server and an old agent', () => {
      beforeAll(async () => {
        await original.start();
        await oldAgent.start();
      });

      test('the outbox is delivered', async () => {
        await expect.poll(() => outboxLength(agent)).toBe(0);
        await expect.poll(() => values('shop_offline')).toEqual([99.75]);
        expect(await values('shop_online')).toEqual([12.5]);
      });

      test('the old agent reports samples and check results', async () => {
        const { nodeId } = await oldAgent.api('/v1/agent');
        const check = { nodeId, check: 'shop.payments' };
        const result = { state: 'warning', output: 'slow' };
        await oldAgent.cli('ts', 'put', 'shop.online', '3.5');
        await original.mutate('checks.tell', { ...check, ...result });
        await expect
          .poll(() => original.query('checks.list', check))
          .toMatchObject({ rows: [result] });
        await expect.poll(() => values('shop_online{node="old"}')).toEqual([3.5]);
      });

      test('both agents apply a new revision', async () => {
        await original.push([depthChange(33)]);
        for (const each of [agent, oldAgent]) {
          await expect
            .poll(() => each.cli('evaluator', 'eval', '{{collector.queue.depth}}'))
            .toMatchObject({ value: 33 });
        }
      });

      sinceRelease2('the old agent probes a monitor', async () => {
        const definition = { type: 'http', target: `${original.url}/healthz`, nodes: ['old'] };
        await original.mutate('monitors.save', { name: 'mixed', definition });
        await expect.poll(() => monitorState(original, 'mixed')).toBe('ok');
      });

      test('another old agent enrolls with the stored join token', async () => {
        const { nodeId } = await deployment
          .agent(release.installation, 'late')
          .join(data.joinString);
        const { rows } = await original.query('nodes.list', {});
        expect(rows).toContainEqual(expect.objectContaining({ id: nodeId }));
      });

      test('the agents gossip and replicate KV entries in both directions without the server', async () => {
        await original.stop();
        await oldAgent.cli('gossip', 'join', agent.gossipAddress);
        for (const [from, to] of [
          [agent, oldAgent],
          [oldAgent, agent],
        ] as const) {
          const { nodeId, name } = await from.api('/v1/agent');
          expect(await from.api('/v1/cluster')).toMatchObject({ isSealed: true });
          await expect
            .poll(() => to.api(`/v1/members/${nodeId}/ping`, 'POST'))
            .toMatchObject({ state: 'alive', answered: true });
          await from.cli('kv-store', 'put', name, nodeId);
          await expect.poll(() => to.api(`/v1/kv/${name}`)).toMatchObject({ value: nodeId });
        }
        await expect
          .poll(() => oldAgent.api('/v1/kv/shop/motto'))
          .toMatchObject({ value: 'crème-brûlée' });
      });
    });
  });
});
