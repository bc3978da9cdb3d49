import { createHmac } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startPostgres } from '@/scripts/lib/postgres.mjs';
import type { AgentUnderTest } from './agent-under-test';
import { Deployment } from './deployment';
import { jsonPaths } from './field-paths';
import { CURRENT, NEWEST_RELEASE, RELEASE_2, type Release } from './paths';
import { expectPasswordDeployed, PLAIN_PASSWORD } from './plain-password';
import { ADMIN, depthChange, OPERATOR, type Populated } from './populate';
import { monitorState, release2State } from './populate-release-2';
import {
  ALERTING_FILE,
  addSecretPack,
  BINS,
  collectedSecretLength,
  FILE_SECRET,
  MONITOR_SECRET,
  PACK_SECRET,
  type PopulatedRelease3,
} from './populate-release-3';
import { type PopulatedRelease4, REMOVED_SECRET } from './populate-release-4';
import type { Untyped } from './processes';
import { itemStates, release3State } from './release-3-state';
import { testRelease4State } from './release-4-state';
import { expectRelease5State } from './release-5-state';
import { expectRollback } from './rollback';
import { PASSWORD, type ServerUnderTest } from './server-under-test';
import { expectNothingRemoved } from './snapshot';
import { agentState, outboxLength, serverState, storedSamples } from './stored-state';
import { copyToOtherDatabase, type ReleaseData, writeReleaseData } from './write-release-data';

type Database = 'embedded' | 'PostgreSQL';
/** What is tested besides the server's data directory. */
type Part = 'backup' | 'other database' | 'agents' | 'rollback';

/** Declares the tests in which a release writes data and the current build reads it. */
export function describeStoredData(
  release: Release,
  parts: Partial<Record<Database, readonly Part[]>>,
): void {
  const databases = Object.entries(parts);
  let postgres: Awaited<ReturnType<typeof startPostgres>> | undefined;
  const deployments: Deployment[] = [];
  let written: ReleaseData[];

  // A server waits a minute for its first chunks, so all are written at the same time.
  beforeAll(async () => {
    postgres = await startPostgres();
    const { url } = postgres;
    for (const [database] of databases)
      deployments.push(new Deployment(database === 'PostgreSQL' ? url : undefined));
    const writing = deployments.map((deployment) => writeReleaseData(deployment, release, url));
    // After a failure, the other writer must not start processes during the clean-up.
    await Promise.allSettled(writing);
    written = await Promise.all(writing);
  });

  afterAll(async () => {
    await Promise.all(deployments.map((deployment) => deployment.close()));
    postgres?.stop();
  });

  for (const [at, [database, own]] of databases.entries()) {
    describe(`release ${release.number}, ${database} database`, () =>
      describeDeployment(release, own, () => written[at] as ReleaseData));
  }
}

/** The tests are consecutive steps of one upgrade. */
function describeDeployment(
  release: Release,
  parts: readonly Part[],
  written: () => ReleaseData,
): void {
  let deployment: Deployment;
  let backup: string;
  let agent: AgentUnderTest;
  let oldAgent: AgentUnderTest;
  let original: ServerUnderTest;
  let data: Populated;
  let data3: PopulatedRelease3;
  let data4: PopulatedRelease4;
  let before: Untyped;
  const since = (number: number) => (title: string, run: () => unknown) => {
    if (release.number >= number) test(title, run);
  };
  const [sinceRelease2, sinceRelease3, sinceRelease4] = [since(2), since(3), since(4)];
  const sinceRelease5 = since(5);
  const describeAgents = (title: string, declare: () => void) => {
    if (parts.includes('agents')) describe(title, declare);
  };
  const values = async (selector: string) =>
    (await storedSamples(original, data.token, selector)).map(([, value]) => value);

  beforeAll(() => {
    ({ deployment, backup, agent, oldAgent, original, data, before } = written());
    data3 = written().data3 as PopulatedRelease3;
    data4 = written().data4 as PopulatedRelease4;
  });
  afterAll(() => deployment.close());

  async function openDataDirectory(server = original) {
    await server.start();
    await server.mutate('account.prove', { password: PASSWORD });
    const state = await serverState(server, data);
    return {
      server,
      state,
      expected: before.server,
      token: data.token,
      revoked: data.revokedToken,
    };
  }

  const openMovedData = async () =>
    openDataDirectory(await copyToOtherDatabase(written(), release));

  /** By design, a restore ends all sessions and revokes all tokens. */
  async function restoreBackup() {
    const server = await deployment.server(CURRENT, 'restored');
    const restored = await server.cli('restore', backup);
    // The output lists the backup's tables, and only the latest release has all of them.
    if (release === NEWEST_RELEASE) expectNothingRemoved('restore-json', jsonPaths('$', restored));
    // The API does not show whether definitions are shared.
    if (release.number >= 4) expect(restored.tables.NodeDocumentSet.rows).toBeGreaterThan(0);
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

  describeAgents('an agent data directory', () => {
    beforeAll(async () => {
      agent.installation = CURRENT;
      await agent.start();
    });
    afterAll(() => agent.stop());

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
      await expect.poll(() => agent.evaluate('doubled({{collector.queue.depth}})')).toBe(64);
    });

    sinceRelease3('keeps check items, including the missing one', async () => {
      await agent.api('/v1/checks/depot.bins/run', 'POST');
      const { items } = await agent.api('/v1/checks/depot.bins');
      expect(itemStates(items)).toMatchObject(BINS);
      expect(await agent.api('/v1/history/items/west')).toMatchObject([{ to: 'warning' }]);
    });

    sinceRelease3('keeps the pack secret', async () => {
      await expect.poll(() => collectedSecretLength(agent)).toBe(PACK_SECRET.length);
    });
  });

  const openers = [
    ...(parts.includes('backup') ? [['backup', restoreBackup] as const] : []),
    ...(parts.includes('other database')
      ? [['moved to the other database', openMovedData] as const]
      : []),
    ['data directory', openDataDirectory] as const,
  ];
  describe.each(openers)('a server %s', (kind, open) => {
    let server: ServerUnderTest;
    let opened: Awaited<ReturnType<typeof open>>;
    let state3: Untyped;

    beforeAll(async () => {
      opened = await open();
      server = opened.server;
      if (release.number >= 3) state3 = await release3State(server, data.nodeId, data3);
    });
    afterAll(async () => {
      if (server !== original) await server?.stop();
    });

    test('keeps accounts, nodes, the incident and all configuration', () => {
      for (const [name, rows] of Object.entries(before.server)) expect(rows, name).not.toEqual([]);
      expect(before.server.incident.ack).toMatchObject({ comment: 'investigating' });
      expect(opened.state).toMatchObject(opened.expected);
    });

    test('only records the learned alerts, until they are enabled', async () => {
      const { silenceId, total } = await server.query('alerts.recorded');
      expect(total).toBe(0);
      const silences = await server.query('silences.list', {});
      expect(silences.find(({ id }) => id === silenceId)).toMatchObject({
        state: 'active',
        matcher: { checks: expect.arrayContaining(['reachability.nginx', 'linux.listeners']) },
      });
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
      expect(await list(opened.token)).toMatchObject({ total: release.number >= 3 ? 3 : 2 });
      await expect(list(opened.revoked)).rejects.toThrow('HTTP 401');
    });

    sinceRelease2('keeps overrides, monitors, heartbeat URLs and the status page', async () => {
      expect(before.release2.levels).toMatchObject([{}, { values: { limit: 7 }, applies: true }]);
      expect(await release2State(server, data.nodeId)).toMatchObject(before.release2);
      const nightly = before.release2.monitors.find(({ name }: Untyped) => name === 'nightly');
      expect((await fetch(server.url + nightly.heartbeatPath)).status).toBe(200);
      await expect.poll(() => monitorState(server, 'nightly')).toBe('ok');
    });

    if (release === RELEASE_2) {
      test('hides a deployed password', async () => {
        const { files } = await server.query('packs.files', { scope: 'global' });
        const { text } = files.find(({ path }: Untyped) => path === PLAIN_PASSWORD.path);
        expect(text).toMatch(/^password: <secret:\w+>\n$/);
      });
    }

    test('keeps every sample', async () => {
      expect(await storedSamples(server, opened.token, 'orders{shop="east"}')).toEqual(
        data.samples,
      );
      expect(before.collected).not.toEqual([]);
      const collected = await storedSamples(server, opened.token, 'queue_depth');
      expect(collected.slice(0, before.collected.length)).toEqual(before.collected);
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

    sinceRelease3('keeps check items and their history', () => {
      expect(before.release3).toMatchObject({ items: BINS });
      expect(before.release3.itemHistory).toMatchObject([{ from: 'ok', to: 'warning' }]);
      expect(state3.items).toEqual(before.release3.items);
      expect(state3.itemHistory).toMatchObject(before.release3.itemHistory);
    });

    sinceRelease3('keeps secrets and their placeholders', () => {
      const { secrets, fileSecret } = before.release3;
      expect(secrets).toContainEqual(expect.objectContaining({ scope: 'group:web' }));
      expect(fileSecret.text).toMatch(/^password: <secret:\w+>\n$/);
      expect(state3).toMatchObject({ secrets, fileSecret });
    });

    sinceRelease3('keeps the device with its watched ports and items', () => {
      expect(before.release3.device).toMatchObject({
        ...data3.device,
        profiles: ['depot.types'],
        ports: [{ isWatched: false }, { isWatched: true }],
        items: [{ name: 'Gi2', state: 'warning' }, { name: 'Gi1' }],
      });
      expect(state3.device).toMatchObject(before.release3.device);
    });

    sinceRelease3('keeps parents and incident notes', () => {
      const { parents, notes } = before.release3;
      expect(parents.parents).toMatchObject([{ name: 'switch-1' }]);
      expect(notes).toMatchObject([{ title: 'Delays' }]);
      expect(state3).toMatchObject({ parents, notes });
    });

    sinceRelease3('keeps patch runs and the schedule', () => {
      const { done, stopped, schedule } = before.release3;
      expect(done.counts).toMatchObject({ current: 1 });
      expect(stopped.counts).toMatchObject({ failed: 1 });
      expect(schedule).toMatchObject({ state: 'scheduled', nextMs: expect.any(Number) });
      expect(state3).toMatchObject({ done, stopped, schedule });
    });

    sinceRelease3('finishes the stopped patch run when its host is released', async () => {
      const id = data3.runs.stopped;
      await server.cli('patch', 'release', String(id), data.nodeId);
      await expect.poll(() => server.query('patches.get', { id })).toMatchObject({ state: 'done' });
    });

    sinceRelease3(
      'finds no changes in the configuration file that the release applied',
      async () => {
        expect(await server.cli('config', 'apply', ALERTING_FILE, '--dry-run')).toMatchObject({
          changes: [],
        });
      },
    );

    sinceRelease5('keeps services, the draft, rule modes and the file secret', () =>
      expectRelease5State(server, data.nodeId),
    );

    if (release.number >= 4)
      testRelease4State(() => ({
        server,
        nodeId: data.nodeId,
        data: data4,
        before: before.release4,
      }));

    if (release.number >= 3) {
      describe('sends a new node', () => {
        let newNode: AgentUnderTest;

        beforeAll(async () => {
          newNode = deployment.agent(release.installation, `new-${kind.replace(' ', '-')}`);
          const token = await server.mutate('enrolment.create', { note: 'new', usesMax: 1 });
          await newNode.join(token.joinString);
          addSecretPack(newNode);
          data3.probes.length = 0;
          if (release.number >= 4) data4.removed.probes.length = 0;
          await newNode.start();
        });
        afterAll(() => newNode?.stop());

        test('the pack secret', async () => {
          await expect.poll(() => collectedSecretLength(newNode)).toBe(PACK_SECRET.length);
        });

        test('the password in a deployed file', async () => {
          const path = join(newNode.directory, 'packs/pushed/global/packs', FILE_SECRET.path);
          await expect.poll(() => readFileSync(path, 'utf8')).toBe(FILE_SECRET.text);
        });

        test('the secret of the monitor', async () => {
          await expect
            .poll(() => data3.probes.at(-1)?.headers.authorization)
            .toBe(`Bearer ${MONITOR_SECRET}`);
        });

        sinceRelease4('the secret of the restored monitor', async () => {
          await expect
            .poll(() => data4.removed.probes.at(-1)?.headers.authorization)
            .toBe(`Bearer ${REMOVED_SECRET}`);
        });

        test('the credentials of the device', async () => {
          await expect
            .poll(() => server.mutate('devices.test', data3.device))
            .toMatchObject({ outcome: 'ok', reading: { name: 'switch-1' } });
        });
      });
    }
  });

  describeAgents('the current server with an upgraded and an old agent', () => {
    beforeAll(async () => {
      if (release.number >= 3) addSecretPack(oldAgent);
      await Promise.all([agent.start(), oldAgent.start()]);
    });
    afterAll(() => Promise.all([agent.stop(), oldAgent.stop()]));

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
        await expect.poll(() => each.evaluate('{{collector.queue.depth}}')).toBe(33);
      }
    });

    sinceRelease2('the old agent probes a monitor', async () => {
      const definition = { type: 'http', target: `${original.url}/healthz`, nodes: ['old'] };
      await original.mutate('monitors.save', { name: 'mixed', definition });
      await expect.poll(() => monitorState(original, 'mixed')).toBe('ok');
    });

    sinceRelease3('the old agent reports check items', async () => {
      const { nodeId } = await oldAgent.api('/v1/agent');
      await expect
        .poll(() => original.query('checks.list', { nodeId, check: 'depot.bins' }))
        .toMatchObject({ rows: [{ items: [{ name: 'south', state: 'critical' }, {}, {}] }] });
    });

    sinceRelease3('the published build is offered to the agent that trusts its key', async () => {
      const plan = {
        targets: 'node::upgraded | node::old',
        updates: { kind: 'agent', version: data3.version },
      };
      expect((await original.query('patches.preview', plan)).hosts).toMatchObject([
        { name: 'upgraded', wave: 1, packages: [expect.stringContaining(`→ ${data3.version}`)] },
        // It has no key, but already runs that version.
        { name: 'old', note: '', packages: [] },
      ]);
    });

    if (release === RELEASE_2) {
      test('a hidden password still reaches the old agent', () =>
        expectPasswordDeployed(original, oldAgent));
    }

    test('another old agent enrolls with the stored join token', async () => {
      const { nodeId } = await deployment.agent(release.installation, 'late').join(data.joinString);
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

  if (parts.includes('rollback'))
    test('the server rolls back to the release', () => expectRollback(written()));
}
