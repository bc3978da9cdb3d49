import { afterAll, beforeAll, expect, test } from 'vitest';
import { admin, newPublicKey, startTestServer, type TestServer } from '../../support/test-server';

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer();
  const groups = { 'db-1': ['db', 'web'], 'db-2': ['db', 'web'], 'web-1': ['web', 'edge'] };
  await server.database.prisma.node.createMany({
    data: Object.entries(groups).map(([name, memberOf], at) => ({
      ...{ id: `n${at}`, name, hostname: name, memberOf },
      ...{ publicKey: newPublicKey(), admissionAt: new Date() },
    })),
  });
});
afterAll(() => server[Symbol.asyncDispose]());

async function push(scope: string, files: Record<string, object>) {
  const { packs } = server.as(admin);
  const { revision: base } = await packs.files({ scope });
  const changes = Object.entries(files).map(([name, content]) => ({
    path: `linux/${name}.yaml`,
    // A revision must change something.
    text: `# ${base}\n${JSON.stringify(content)}`,
  }));
  await packs.push({ scope, base, changes, reason: 'Thresholds' });
}

const listOf = (entries: string[]) => ({ type: 'strings', help: 'Overrides.', default: entries });

async function warningsOf(entries: string[], values: object = {}) {
  await push('global', {
    parameters: { check_overrides: listOf(entries) },
    'parameter-overrides': values,
  });
  const warnings = await server.as(admin).packs.unmatched({ scope: 'global' });
  return warnings.filter((text) => text.includes('different values'));
}

const DB = 'disks group=db disk_warning=90';
const WEB = 'disks group=web disk_warning=80';
const GROUPS = { web: { disk_warning: 80 }, db: { disk_warning: 90 } };

test('a warning names the setting, both groups, the winner and the nodes', async () => {
  expect(await warningsOf([WEB, DB])).toEqual([
    'linux.disks: the groups web and db set different values of disk_warning. The value of db is used on db-1, db-2. To choose, make the values equal or set one for each node that is in both groups.',
  ]);
});

test.each([
  ['the later entry', [DB, WEB], {}, /^linux.disks: .* of web is used/],
  ['an entry that names the pack', [DB, `linux.${WEB}`], {}, /of web is used/],
  ['the last name', [], { groups: GROUPS }, /^linux: .* of web is used/],
  ['a check over its pack', [DB], { groups: { web: GROUPS.web } }, /of db is used/],
  ['a state', ['cpu group=db enabled=false', 'cpu group=web enabled=true'], {}, /of enabled/],
  ['an item', [`${DB} mount=/var`, `${WEB} mount=/var`], {}, /^linux.disks for \/var: /],
  [
    'a group only without a node entry',
    [DB, WEB, 'disks node=db-1 disk_warning=70'],
    {},
    /on db-2\./,
  ],
  [
    'a group only without a node value',
    [],
    { groups: GROUPS, nodes: { n1: GROUPS.db } },
    /on db-1\./,
  ],
])('a conflict is decided by %s', async (_, entries, values, expected) => {
  expect(await warningsOf(entries, values)).toEqual([expect.stringMatching(expected)]);
});

test.each([
  ['equal values', [DB, 'disks group=web disk_warning=90'], {}],
  ['equal values in two spellings', [], { groups: { ...GROUPS, web: { disk_warning: '90' } } }],
  ['groups without a common node', [DB, 'disks group=edge disk_warning=80'], {}],
  ['different settings', [DB, 'disks group=web disk_critical=99'], {}],
  ['different items', [`${DB} mount=/var`, `${WEB} mount=/srv`], {}],
  ['a repeated group', [DB, 'disks group=db disk_warning=80'], {}],
])('there is no conflict for %s', async (_, entries, values) => {
  expect(await warningsOf(entries, values)).toEqual([]);
});

test("a zone's entry wins over an entry for all nodes", async () => {
  await push('zone:default', { parameters: { zone_check_overrides: listOf([DB]) } });
  const warnings = await warningsOf([WEB]);
  await push('zone:default', { parameters: {} });
  expect(warnings).toEqual([expect.stringContaining('The value of db is used')]);
});
