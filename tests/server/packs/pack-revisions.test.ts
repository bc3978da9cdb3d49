import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { packLocations, pushedDirectory } from '@/agent/packs/pack-locations';
import { PackStore, type Packs } from '@/agent/packs/pack-store';
import { packValidators } from '@/agent/runtime/pack-validators';
import { withDraft } from '@/agent/uplink/pushed-packs/draft-revision';
import { PushedPacks } from '@/agent/uplink/pushed-packs/pushed-packs';
import { readServerFile } from '@/agent/uplink/server-file';
import type { User } from '@/common/admin/user';
import { systemClock } from '@/common/node/system-clock';
import type { PackDraft } from '@/common/packs/pack-revision';
import { linkedPacks } from '@/tests/support/linked-packs';
import { clockOfTest } from '../../support/clock-of-test';
import { deploymentApplied } from '../../support/deployment-applied';
import { admin, startTestServer, type TestServer, viewer } from '../../support/test-server';
import { Machine } from '../ingest/enrolment/machine';

const PATIENCE_MS = 60_000;
const operator: User = { ...viewer, id: 'u3', name: 'Olga', role: 'operator' };
const CHECK = 'summary: Ours\ncritical_if: "{{collector.memory.memtotal}} < 0"\n';
const scope = 'global';

const clock = clockOfTest(afterAll);
let server: TestServer;
let machine: Machine;
let store: PackStore;
let packs: Packs;
let pushed: PushedPacks;

beforeAll(async () => {
  server = await startTestServer({ isEncrypted: true });
  machine = new Machine();
  await machine.join((await server.as(admin).enrolment.create({ zone: '' })).joinString);
  const { directory: dataDirectory, log } = machine;
  const places = packLocations({ dataDirectory, packsDirectory: linkedPacks(['linux', 'system']) });
  store = new PackStore({ clock: systemClock, log, places, validators: packValidators });
  packs = await store.open();
  store.watch((present) => {
    packs = present;
  });
  const uplink = machine.start(server.url);
  pushed = new PushedPacks({
    ...{ clock, log, packs: store, directory: pushedDirectory(dataDirectory) },
    pins: () => readServerFile(dataDirectory)?.keys ?? [],
    undo: async () => undefined,
  });
  uplink.follow({ packs: pushed });
  await machine.until('connected');
}, PATIENCE_MS);

afterAll(async () => {
  await machine.stop();
  await deploymentApplied(pushed);
  store.stop();
  await machine[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

const api = () => server.as(operator).packs;
const onNode = () => packs.tree.packs.find(({ name }) => name === 'linux')?.files.checks ?? [];
const hasOurs = () => onNode().some(({ name }) => name === 'ours');
const standing = async () => (await api().nodes({ scope }))[0];

test(
  'pushed and restored revisions are applied on the node',
  async () => {
    const push = { scope, reason: 'We want it' };
    const path = 'linux/checks/ours.yaml';
    const first = await api().push({ ...push, base: 0, changes: [{ path, text: CHECK }] });
    expect(first).toEqual({ revision: 1 });
    await expect.poll(hasOurs, { timeout: PATIENCE_MS }).toBe(true);
    await expect
      .poll(standing, { timeout: PATIENCE_MS })
      .toMatchObject({ revision: 1, refused: 0 });

    await api().push({ ...push, base: 1, changes: [{ path, text: null }] });
    await expect.poll(hasOurs, { timeout: PATIENCE_MS }).toBe(false);
    const again = await api().restore({ ...push, base: 2, revision: 1, reason: 'Back' });
    expect(again).toEqual({ revision: 3 });
    await expect.poll(hasOurs, { timeout: PATIENCE_MS }).toBe(true);
    const history = await server.as(viewer).packs.history({ scope });
    expect(
      history.map(({ number, author, reason, changed }) => [number, author, reason, changed]),
    ).toEqual([
      [3, 'Olga', 'Back', [{ path, change: 'added' }]],
      [2, 'Olga', 'We want it', [{ path, change: 'removed' }]],
      [1, 'Olga', 'We want it', [{ path, change: 'added' }]],
    ]);
    expect(await api().differences({ scope, from: 2, to: 3 })).toEqual([
      { path, change: 'added', before: null, after: CHECK },
    ]);
  },
  PATIENCE_MS * 2,
);

test(
  'packs of the maximum size are delivered',
  async () => {
    const { revision: base } = await api().files({ scope });
    const large = Array.from({ length: 15 }, (_, at) => `${at}${'ä'.repeat(130_000)}`);
    const small = Array.from({ length: 100 }, (_, at) => `${at}`);
    const changes = [...large, ...small].map((text, at) => {
      return { path: `linux/notes/${at}.md`, text };
    });
    const { revision } = await api().push({ scope, base, reason: 'All of it', changes });
    await expect
      .poll(standing, { timeout: PATIENCE_MS })
      .toMatchObject({ revision, refused: 0, reason: '' });
    const removed = changes.map(({ path }) => ({ path, text: null }));
    await api().push({ scope, base: revision, reason: 'Enough', changes: removed });
  },
  PATIENCE_MS,
);

test(
  'a node that rejects a revision reports why and keeps the previous one',
  async () => {
    const { revision: base } = await api().files({ scope });
    const text = CHECK.replace('< 0', '<');
    const changes = [{ path: 'linux/checks/wrong.yaml', text }];
    const { revision } = await api().push({
      scope,
      base,
      reason: 'A slip',
      changes,
      skipValidation: true,
    });
    await expect
      .poll(standing, { timeout: PATIENCE_MS })
      .toMatchObject({ revision: base, refused: revision });
    expect((await standing())?.reason).toMatch(/^linux\/checks\/wrong\.yaml:2:/);
    expect(hasOurs()).toBe(true);
  },
  PATIENCE_MS,
);

test('the preview of removing a whole pack shows its checks ending, not a rejection', async () => {
  const { revision, files } = await api().files({ scope });
  const wrong = files.filter(({ path }) => path.endsWith('wrong.yaml'));
  const added = [
    { path: 'gone/pack.yaml', text: 'name: gone\nversion: 1.0.0\nsummary: Ours.\n' },
    { path: 'gone/checks/a.yaml', text: CHECK },
  ];
  const changes = [...added, ...wrong.map(({ path }) => ({ path, text: null }))];
  const { revision: base } = await api().push({ scope, base: revision, reason: 'A', changes });
  await expect.poll(standing).toMatchObject({ revision: base });
  const asked = vi.spyOn(server.services.requests, 'ask').mockImplementation(
    (_, request) =>
      withDraft(
        request as PackDraft,
        { directory: pushedDirectory(machine.directory), packs: store },
        async ({ faults, tree }) => {
          const left = tree.packs.find(({ name }) => name === 'gone')?.files.checks ?? [];
          return { faults, checks: [], rules: [], unknown: left.map(({ name }) => name) };
        },
      ) as never,
  );
  onTestFinished(() => asked.mockRestore());
  const removed = added.map(({ path }) => ({ path, text: null }));
  expect(await api().preview({ scope, base, changes: removed })).toMatchObject({
    faults: [],
    answers: [{ preview: { faults: [], unknown: [] } }],
  });
});

test('the second change to the same base revision gets a conflict', async () => {
  const { revision: base } = await api().files({ scope: 'zone:default' });
  const push = (text: string) =>
    api().push({
      ...{ scope: 'zone:default', base, reason: 'Mine' },
      changes: [{ path: 'linux/notes.md', text }],
    });
  const outcomes = await Promise.allSettled([push('one'), push('two')]);
  expect(outcomes.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
  const refused = outcomes.find((outcome) => outcome.status === 'rejected');
  expect(String(refused?.reason)).toMatch(/are now at revision 1,/);
});

test('rules need the enforce permission; invalid YAML, unknown zones and empty changes are reported', async () => {
  const push = (given: object) =>
    api().push({ scope: 'zone:default', base: 1, reason: 'So', changes: [], ...given });
  const change = (path: string, text: string) => ({ changes: [{ path, text }] });
  await expect(push(change('linux/compliance/ssh.yaml', 'a: 1'))).rejects.toThrow(/"enforce"/);
  await expect(push(change('linux/checks/a.yaml', 'a: [1'))).rejects.toThrow(
    /^linux\/checks\/a\.yaml:1:\d+: invalid YAML/,
  );
  await expect(push({ scope: 'zone:nowhere', ...change('a/b.md', '') })).rejects.toThrow(
    /Unknown scope zone:nowhere/,
  );
  // Parameters used by rules are as sensitive as the rules.
  const path = 'shop/compliance/users.yaml';
  const enforcer = server.as({ ...operator, grants: ['enforce'] }).packs;
  const rules = { scope, base: (await api().files({ scope })).revision, reason: 'So' };
  await enforcer.push({
    ...rules,
    skipValidation: true,
    changes: [{ path, text: 'summary: Users\n' }],
  });
  await expect(push(change('shop/parameters.yaml', 'admins: [eve]'))).rejects.toThrow(/"enforce"/);
  const { files } = await api().files({ scope: 'zone:default' });
  await expect(push(change('linux/notes.md', files[0]?.text ?? ''))).rejects.toThrow(
    /No changes to deploy/,
  );
  await expect(push(change('linux/collectors/a.ts', ''))).rejects.toThrow(
    /code cannot be deployed/,
  );
});
