import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import type { User } from '@/common/admin/user';
import { impactKind, packImpact } from '@/common/packs/pack-impact';
import { startTestServer, type TestServer, viewer } from '../support/test-server';
import { SmallFleet } from './small-fleet';

const WAIT = { timeout: 100_000, interval: 200 };
const scope = 'global';
const operator: User = { ...viewer, id: 'u3', name: 'Olga', role: 'operator', grants: ['enforce'] };
const WEB = "is_in_group('web')";
const DB = "is_in_group('db')";
const ON_HOST = `file_exists('/etc/passwd') and ${WEB}`;

const check = (condition: string, limit = 2) => ({
  summary: 'Site',
  if: condition,
  critical_if: `1 > ${limit}`,
});
const rules = (text: string) => ({
  summary: 'Site',
  rules: [
    { name: 'web', if: WEB, motd: { text: '{{parameters.greeting}}' } },
    { name: 'db', if: DB, motd: { text } },
  ],
});
const parameters = (values: object = {}) =>
  Object.fromEntries(
    Object.entries({ greeting: 'a', port: '1', other: 'a', ...values }).map(([name, value]) => [
      name,
      { type: 'string', default: value, help: 'A value.' },
    ]),
  );
const changesOf = (files: object) =>
  Object.entries(files).map(([path, value]) => ({
    path: `site/${path}`,
    text: value && typeof value === 'object' ? JSON.stringify(value) : value,
  }));

let server: TestServer;
let fleet: SmallFleet;
const ids: string[] = [];
const api = () => server.as(operator);
const last = async () => (await api().rollouts.list({ scope }))[0];
const statuses = async () =>
  (await api().packs.nodes({ scope })).map(({ status, isLive }) => isLive && status);
const applied = () =>
  vi.waitFor(async () => expect(await statuses()).toEqual(ids.map(() => 'applied')), WAIT);

async function webHealth(): Promise<string[]> {
  const { rows } = await server.database.query<{ health: string }>(
    `SELECT json ->> 'health' AS health FROM "NodeDocument" WHERE kind = 'role' AND key = 'site.web'`,
  );
  return rows.map(({ health }) => health);
}

async function push(files: object, waves?: string[]): Promise<void> {
  const { revision: base } = await api().packs.files({ scope });
  const rollout = waves && { waves, holdMs: 3_600_000 };
  await api().packs.push({ scope, base, reason: 'Site', changes: changesOf(files), rollout });
}

beforeAll(async () => {
  server = await startTestServer();
  fleet = new SmallFleet(server);
  const members = [];
  for (const name of ['a', 'b', 'c', 'd']) members.push(await fleet.join(name));
  // The database nodes come first in the default order.
  const { rows } = await server.database.query<{ id: string }>(
    'SELECT id FROM "Node" ORDER BY md5(id)',
  );
  ids.push(...rows.map(({ id }) => id));
  for (const { agent } of members)
    agent.groups.setConfigured([ids.indexOf(agent.info().nodeId) < 2 ? 'db' : 'web']);
  await push({
    'pack.yaml': { name: 'site', version: '1.0.0', summary: 'Site' },
    'parameters.yaml': parameters(),
    'checks/web.yaml': check(WEB),
    'checks/host.yaml': check(ON_HOST),
    'roles/web.yaml': { summary: 'Web', group: 'web', healthy_if: 'True' },
    'compliance/site.yaml': rules('a'),
    'generators/db.yaml': {
      summary: 'DB',
      if: DB,
      mode: 'audit',
      path: '/nowhere/db',
      template: 'db.tpl',
    },
    'generators/templates/db.tpl': '{{ parameters.port }}',
  });
  await applied();
  // Role health is reported after "applied", and a wave spares the only passing member of a role.
  await vi.waitFor(async () => expect(await webHealth()).toEqual(['passing', 'passing']), WAIT);
}, 3 * WAIT.timeout);

afterAll(async () => {
  await fleet?.[Symbol.asyncDispose]();
  await server?.[Symbol.asyncDispose]();
});

test.each([
  ['a check with the same result', 'checks/web.yaml', check(WEB, 3), 'none affected'],
  ['a removed check', 'checks/web.yaml', null, 'none affected'],
  ['a wider condition', 'checks/web.yaml', check('True'), 'affected none'],
  ['a loaded host condition', 'checks/host.yaml', check(ON_HOST, 3), 'none affected'],
  ['a new host condition', 'checks/new.yaml', check(ON_HOST), 'unknown unknown'],
  ['one rule of a file', 'compliance/site.yaml', rules('b'), 'affected none'],
  ['a template', 'generators/templates/db.tpl', 'b', 'affected none'],
  ["a rule's parameter", 'parameters.yaml', parameters({ greeting: 'b' }), 'none affected'],
  ["a template's parameter", 'parameters.yaml', parameters({ port: '2' }), 'affected none'],
  ['an unreferenced parameter', 'parameters.yaml', parameters({ other: 'b' }), 'none unknown'],
  ['a detector', 'detectors/a.yaml', { summary: 'A', if: DB, groups: ['a'] }, 'affected none'],
  [
    'a watch',
    'watches/a.yaml',
    { summary: 'A', if_group: 'db', running: { units: ['a'] } },
    'affected none',
  ],
  ['a role', 'roles/web.yaml', null, 'none affected'],
])('the impact of %s on a database and a web node', async (_, path, value, expected) => {
  const request = {
    ask: 'pack-impact',
    scope,
    base: 1,
    changes: changesOf({ [path]: value }),
  } as const;
  const responses = await Promise.all(
    ids.slice(1, 3).map((id) => server.services.requests.ask(id, request)),
  );
  expect(responses.map((each) => impactKind(packImpact.parse(each))).join(' ')).toBe(expected);
});

test.each([
  ['an affected node', { 'checks/web.yaml': check(WEB, 3) }, '1', [2]],
  ['only part of a role', { 'checks/web.yaml': check(WEB, 3) }, '2', [2]],
  ['uncertain nodes until one is affected', { 'checks/new.yaml': check(ON_HOST) }, '1', [0, 1, 2]],
])(
  'the first wave holds %s',
  async (_, files, wave, expected) => {
    await push(files, [wave, 'all']);
    const reached = async () =>
      (await last())?.nodes.map(({ nodeId }) => ids.indexOf(nodeId)).sort();
    await expect.poll(reached, WAIT).toEqual(expected);
    expect(await last()).toMatchObject({ state: 'running', wave: 1 });
    await api().rollouts.abort({ scope, reason: 'Done' });
    await applied();
  },
  WAIT.timeout,
);
