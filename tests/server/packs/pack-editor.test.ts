import { afterAll, beforeAll, expect, test } from 'vitest';
import type { User } from '@/common/admin/user';
import { createPackEditor } from '@/server/packs/pack-editor';
import { shippedPacks } from '@/server/packs/shipped-packs';
import { admin, startTestServer, type TestServer, viewer } from '../../support/test-server';

const operator: User = { ...viewer, id: 'u3', name: 'Olga', role: 'operator' };
const scope = 'global';
const path = 'linux/checks/memory.yaml';

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer();
  await server.as(admin).zones.create({ name: 'lyon', note: '', parent: null });
});
afterAll(() => server[Symbol.asyncDispose]());

const api = () => server.as(operator).packs;
const linux = async () => (await api().catalogue()).find(({ name }) => name === 'linux');

async function overload() {
  const edit = { does: 'overload', pack: 'linux', file: 'checks/memory.yaml' } as const;
  const { base, changes, follows } = await api().edit({ scope, edit });
  const [file] = changes;
  const text = file?.text?.replace('interval: 30s', 'interval: 10s') ?? '';
  return { scope, base, changes: [{ path, text }], follows: [...follows], reason: 'Sooner' };
}

test('a file overrides the built-in one and is later merged with a newer version', async () => {
  expect(await linux()).toMatchObject({ levels: [], version: expect.stringMatching(/^\d/) });
  await api().push(await overload());
  expect((await linux())?.levels).toEqual([{ scope, files: [{ path, lineage: 'current' }] }]);

  const shipped = shippedPacks();
  const newer = new Map(shipped).set(
    path,
    (shipped.get(path) ?? '').replace('attempts: 3', 'attempts: 5'),
  );
  const { database } = server;
  const later = createPackEditor({ database, shipped: () => newer });
  const row = (await later.catalogue()).find(({ name }) => name === 'linux');
  expect(row?.levels[0]?.files).toEqual([{ path, lineage: 'behind' }]);
  const { changes, conflicts } = await later.edit(scope, { does: 'update', pack: 'linux' });
  expect(conflicts).toEqual([]);
  expect(changes[0]?.text).toContain('interval: 10s');
  expect(changes[0]?.text).toContain('attempts: 5');
});

test('parameters are set through a typed form and reset to inherited values', async () => {
  const fields = (of: string) => api().parameters({ scope: of, pack: 'linux' });
  const [first] = (await fields(scope)).filter(({ type }) => type === 'float');
  if (first === undefined) throw new Error('linux has no number');
  const { name, inherited } = first;
  expect(first).toMatchObject({ isSet: false, own: null, help: expect.stringMatching(/./) });
  const set = async (value: string | null) => {
    const values = value === null ? [] : [`${name}=${value}`];
    const edit = {
      does: 'set',
      pack: 'linux',
      values,
      without: value === null ? [name] : [],
    } as const;
    const { base, changes } = await api().edit({ scope, edit });
    await api().push({ scope, base, changes: [...changes], reason: 'Ours' });
  };
  await expect(set('much')).rejects.toThrow(`${name}: expected a number`);
  await set(String(Number(inherited) - 1));
  const inZone = (await fields('zone:lyon')).find((field) => field.name === name);
  expect(inZone).toMatchObject({ isSet: false, own: null, inherited: Number(inherited) - 1 });
  await set(null);
  expect((await fields(scope)).find((field) => field.name === name)).toEqual(first);
});

test('a concurrent edit reports a conflict to the second user and loses no changes', async () => {
  const edit = { does: 'overload', pack: 'linux', file: 'checks/disks.yaml' } as const;
  const [one, other] = [await api().edit({ scope, edit }), await api().edit({ scope, edit })];
  const push = ({ base, changes }: typeof one) =>
    api().push({ scope, base, changes: [...changes], reason: 'Ours' });
  await push(one);
  await expect(push(other)).rejects.toThrow(/are now at revision \d+, but this change is based on/);
  await expect(api().edit({ scope, edit })).rejects.toThrow('already exists');
});

test('zone files are promoted to all nodes and removed again', async () => {
  const zone = 'zone:lyon';
  const file = { path: 'linux/parameters.yaml', text: 'disk_warning: 70\n' };
  await api().push({ scope: zone, base: 0, changes: [file], reason: 'Small disks' });
  const promote = { does: 'promote', pack: 'linux', from: zone } as const;
  const { base, changes } = await api().edit({ scope, edit: promote });
  expect(changes).toEqual([file]);
  await api().push({ scope, base, changes: [...changes], reason: 'Everywhere' });
  const edit = { does: 'delete', pack: 'linux' } as const;
  const gone = await api().edit({ scope: zone, edit });
  expect(gone.changes).toEqual([{ path: file.path, text: null }]);
  await expect(api().edit({ scope: zone, edit: { ...promote, from: scope } })).rejects.toThrow(
    'Specify a zone',
  );
});

test('a new revision exceeds those that nodes report, unless these are implausible', async () => {
  const { revision: base } = await api().files({ scope });
  const push = async (said: number, from: number) => {
    await server.database.query(
      `INSERT INTO "NodePacks" ("nodeId", scope, revision, refused, reason, at)
       VALUES ('n1', $1, $2, 0, '', now()) ON CONFLICT ("nodeId", scope) DO UPDATE SET revision = $2`,
      [scope, said],
    );
    const changes = [{ path: 'linux/notes.md', text: `after ${said}` }];
    return (await api().push({ scope, base: from, reason: 'Ours', changes })).revision;
  };
  await server.database.query(
    `INSERT INTO "Node" (id, "publicKey", hostname, name) VALUES ('n1', '\\x01', 'box', 'box')`,
  );
  // Simulate a database restored from an older backup.
  expect(await push(base + 40, base)).toBe(base + 41);
  expect(await push(2 ** 31 - 1, base + 41)).toBe(base + 42);
});

test('parameter values are sent by POST and never in a URL', async () => {
  const edit = { does: 'set', pack: 'linux', values: ['memory_warning=91'] };
  const input = encodeURIComponent(JSON.stringify({ json: { scope, edit } }));
  const { status } = await fetch(`${server.url}/api/trpc/packs.edit?input=${input}`);
  expect(status).toBe(405);
});
