import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import type { User } from '@/common/admin/user';
import { isOpen, type RolloutView } from '@/common/packs/rollout';
import { confirmedText } from '@/common/packs/rollout-text';
import { saveServiceClients } from '@/server/monitoring/roles/service-client-store';
import { findProblems } from '../support/problems';
import { admin, startTestServer, type TestServer, viewer } from '../support/test-server';
import { SmallFleet } from './small-fleet';

const WAIT = { timeout: 90_000, interval: 200 };
const PATIENCE_MS = 3 * WAIT.timeout;
const HOUR = { waves: ['1', 'all'], holdMs: 3_600_000 };
const SECOND = { waves: ['1', 'all'], holdMs: 1_000 };
const scope = 'global';
const operator: User = { ...viewer, id: 'u3', name: 'Olga', role: 'operator', grants: ['enforce'] };

const directory = mkdtempSync(join(tmpdir(), 'opsbro-release-'));
const releaseFile = join(directory, 'release');
const deployed = () => readFileSync(releaseFile, 'utf8');
let isStarting = false;
let startingRequests = 0;

/** An application that, like many, implements only GET. */
const application = createServer((request, response) => {
  const isDown = isStarting && deployed() === 'slow start';
  startingRequests += Number(isDown);
  if (isDown) return void request.socket.destroy();
  const status = deployed().startsWith('broken') ? 500 : 200;
  response.writeHead(request.method === 'GET' ? status : 501).end();
});

/** A service on another node that needs the application. */
const front = createServer((_, response) => {
  response.writeHead(deployed() === 'rejects clients' ? 500 : 200).end();
});

let server: TestServer;
let fleet: SmallFleet;
let canary: Awaited<ReturnType<SmallFleet['join']>>;

const api = () => server.as(operator);
const last = async () => (await api().rollouts.list({ scope }))[0] as RolloutView;
const nodes = () => api().packs.nodes({ scope });
const appNode = async () => (await nodes()).find(({ name }) => name === 'app');
const states = async () => (await nodes()).map(({ convergence }) => convergence.state);
const converged = () =>
  vi.waitFor(async () => expect(await states()).toEqual(Array(3).fill('converged')), WAIT);
const timeline = async () =>
  (await server.as(viewer).timeline.list({ limit: 10 })).map(({ text }) => text).join('\n');

const release = (content: string) => ({
  'compliance/release.yaml': {
    summary: 'Release',
    if: "is_in_group('app')",
    mode: 'enforce',
    rules: [{ name: 'Release', 'file-content': { file: releaseFile, content } }],
  },
});
const check = (condition: string) => ({
  summary: 'Ours',
  critical_if: condition,
  interval: '1s',
  attempts: 1,
});
const limit = (value: number) => ({
  'parameters.yaml': { limit: { type: 'int', default: value, help: 'A threshold.' } },
});

async function draftOf(files: object) {
  const { revision: base } = await api().packs.files({ scope });
  const changes = Object.entries(files).map(([path, value]) => ({
    path: `shop/${path}`,
    text: value === null ? null : JSON.stringify(value),
  }));
  return { scope, base, changes };
}

async function push(files: object, rollout?: object, reason = 'Release'): Promise<number> {
  return (await api().packs.push({ ...(await draftOf(files)), reason, rollout })).revision;
}

async function joinCanary(before = {}): Promise<void> {
  canary = await fleet.join('app', before);
  canary.agent.groups.setConfigured(['app']);
}

beforeAll(async () => {
  chmodSync(directory, 0o755);
  writeFileSync(releaseFile, '1', { mode: 0o644 });
  await new Promise<void>((resolve) => application.listen(0, '127.0.0.1', resolve));
  const { port } = application.address() as AddressInfo;
  await new Promise<void>((resolve) => front.listen(0, '127.0.0.1', resolve));
  server = await startTestServer();
  fleet = new SmallFleet(server);
  const allowlist = `enforce: [file-content]\nfiles: [${directory}/]\n`;
  writeFileSync(join(fleet.owner, 'allowlist.yaml'), allowlist);
  await joinCanary();
  await fleet.add('db');
  (await fleet.join('lb', {})).agent.groups.setConfigured(['lb']);
  await push({
    'pack.yaml': { name: 'shop', version: '1.0.0', summary: 'Shop' },
    'roles/app.yaml': { summary: 'Shop', group: 'app', name: 'shop', port },
    'roles/front.yaml': {
      summary: 'Front',
      group: 'lb',
      name: 'front',
      port: front.address().port,
    },
    'checks/limit.yaml': check('5 > {{parameters.limit}}'),
    ...limit(9),
    ...release('1'),
  });
  await converged();
  const passing = { services: [{ name: 'shop', health: 'passing' }] };
  await vi.waitFor(async () => expect(await appNode()).toMatchObject(passing), WAIT);
}, PATIENCE_MS);

afterEach(async () => {
  if (isOpen((await last())?.state ?? 'done')) await api().rollouts.abort({ scope, reason: 'End' });
  await converged();
}, PATIENCE_MS);

afterAll(async () => {
  await fleet?.[Symbol.asyncDispose]();
  await server?.[Symbol.asyncDispose]();
  application.close();
  front.close();
  rmSync(directory, { recursive: true, force: true });
});

test(
  'a release that returns HTTP 500 is rolled back, although its role has only a port',
  async () => {
    const before = deployed();
    // The hold is shorter than the confirmation of the failure.
    await push(release('broken'), SECOND);
    await expect
      .poll(last, WAIT)
      .toMatchObject({ state: 'undone', nodes: [{ name: 'app', rollback: 'confirmed' }] });
    expect((await last()).reason).toMatch(/^app: shop responds on port \d+ with HTTP 500$/);
    expect(deployed()).toBe(before);
    await expect.poll(timeline, WAIT).toMatch(/for global was rolled back on app$/m);
  },
  PATIENCE_MS,
);

test(
  'a change that keeps its own service up, but breaks a client outside the wave, is rolled back',
  async () => {
    const before = deployed();
    const lb = (await nodes()).find(({ name }) => name === 'lb');
    await saveServiceClients(server.database, [{ ...lb, roleId: 'shop.app' }], Date.now());
    await push(release('rejects clients'), SECOND);
    await expect
      .poll(last, WAIT)
      .toMatchObject({ state: 'undone', nodes: [{ name: 'app', rollback: 'confirmed' }] });
    expect((await last()).reason).toMatch(/^app: on its client lb, front responds .* HTTP 500$/);
    expect(deployed()).toBe(before);
  },
  PATIENCE_MS,
);

test(
  'a slow restart holds the wave without failing it, and unaffected nodes are not held',
  async () => {
    isStarting = true;
    await push(release('slow start'), HOUR);
    // More probes than an error response would need to fail the wave.
    await expect.poll(() => startingRequests, WAIT).toBeGreaterThan(7);
    expect(await last()).toMatchObject({ state: 'running', wave: 1, applied: 1 });
    expect((await last()).reason).toMatch(/^app: shop responds .* connection closed/);
    // The first wave's hour has passed. The second must not need another.
    await server.database.query(`UPDATE "PackRollout" SET "heldMs" = $1 WHERE state = 'running'`, [
      HOUR.holdMs - 1,
    ]);
    isStarting = false;
    await expect.poll(last, WAIT).toMatchObject({ state: 'done', wave: 2, applied: 3 });
  },
  PATIENCE_MS,
);

test(
  'a probe whose alert is silenced fails no wave, but is shown beside the convergence',
  async () => {
    const { id } = await server.as(admin).silences.create({
      matcher: { checks: ['reachability.shop'] },
      ...{ reason: 'Planned', startsMs: Date.now() - 1_000, durationMs: 3_600_000 },
    });
    await push(release('broken on purpose'), SECOND);
    await expect.poll(last, WAIT).toMatchObject({ state: 'done' });
    await converged();
    const rechecked = await api().packs.recheck({ scope });
    expect(rechecked.find(({ name }) => name === 'app')).toMatchObject({
      convergence: { state: 'converged' },
      services: [{ health: 'failing', reason: expect.stringContaining('HTTP 500') }],
    });
    await server.as(admin).silences.end({ id });

    // A service that already fails does not block its correction.
    await push(release('corrected'), SECOND);
    await expect.poll(last, WAIT).toMatchObject({ state: 'done' });
    expect(deployed()).toBe('corrected');
  },
  PATIENCE_MS,
);

test(
  'a new check that fails on a canary pauses the rollout once, which can then be finished',
  async () => {
    const plan = { ...HOUR, pauseOnNewFailure: true };
    const revision = await push({ 'checks/new.yaml': check('2 > 1') }, plan);
    const newFailures = [expect.stringContaining('shop.new is critical')];
    await expect.poll(last, WAIT).toMatchObject({ state: 'paused', nodes: [{ newFailures }] });
    await api().rollouts.resume({ scope });
    const { heldMs } = await last();
    await expect.poll(async () => (await last()).heldMs, WAIT).toBeGreaterThan(heldMs);
    expect(await last()).toMatchObject({ state: 'running', applied: 1, nodes: [{ newFailures }] });

    await expect(api().rollouts.finish({ scope, revision: revision + 1 })).rejects.toThrow(
      /Review/,
    );
    await api().rollouts.finish({ scope, revision });
    await expect.poll(last, WAIT).toMatchObject({ state: 'done', applied: 3 });
    await push({ 'checks/new.yaml': null });
  },
  PATIENCE_MS,
);

test(
  'during a rollout, a threshold reaches every node and previews work, and the rollback is complete',
  async () => {
    const before = deployed();
    await push(release('next'), HOUR, 'Next release');
    await expect.poll(deployed, WAIT).toBe('next');
    const preview = await api().packs.preview(await draftOf(limit(1)));
    expect(preview).toMatchObject({ silent: [], answers: [{ nodes: { length: 3 } }] });
    await expect(push({ 'roles/b.yaml': { summary: 'B', port: 1 } })).rejects.toThrow(/rolled out/);

    await push(limit(1), undefined, 'Lower the limit');
    const critical = async () =>
      (await server.database.query(`SELECT FROM "NodeCheck" WHERE state = 'critical'`)).rows.length;
    await expect.poll(critical, WAIT).toBe(3);
    const history = await api().packs.history({ scope });
    expect(history.slice(0, 2)).toMatchObject([
      { reason: 'Lower the limit', changed: [{ path: 'shop/parameters.yaml' }] },
      { reason: 'Next release', changed: [{ path: 'shop/compliance/release.yaml' }] },
    ]);
    // The edit, not the release, has made the check fail.
    await expect.poll(last, WAIT).toMatchObject({
      state: 'running',
      why: 'Next release',
      nodes: [{ newFailures: { length: 1 } }],
    });

    await api().rollouts.abort({ scope, reason: 'Not today' });
    await expect
      .poll(last, WAIT)
      .toMatchObject({ unconfirmedRollbacks: 0, undoings: { length: 1 } });
    expect(deployed()).toBe(before);
    await push(limit(9));
    await expect.poll(critical, WAIT).toBe(0);
  },
  PATIENCE_MS,
);

test(
  'an unreachable node has not confirmed its rollback, and alerts until it returns',
  async () => {
    const before = deployed();
    await push(release('last'), HOUR);
    await expect.poll(last, WAIT).toMatchObject({ nodes: [{ state: 'taken', reason: '' }] });
    await fleet.end(canary);
    await api().rollouts.abort({ scope, reason: 'Wrong' });
    const alerts = async (known = []) =>
      (await findProblems(server.database, Date.now(), '', known)).filter(({ key }) =>
        key.includes('unconfirmed'),
      );
    await expect
      .poll(() => alerts(), WAIT)
      .toMatchObject([{ title: expect.stringMatching(/not confirmed on app$/) }]);
    const raised = await alerts();
    expect(confirmedText(await last())).toBe('rollback not confirmed on 1 of 1 node (app)');
    expect(await appNode()).toMatchObject({ services: [{ health: 'unknown' }] });
    expect(deployed()).toBe('last');

    await joinCanary({ directory: canary.directory });
    await expect.poll(() => alerts(raised), WAIT).toMatchObject([{ severity: 'ok' }]);
    expect(deployed()).toBe(before);
    expect(confirmedText(await last())).toBe('1 of 1 node confirmed the rollback');
  },
  PATIENCE_MS,
);
