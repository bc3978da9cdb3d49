import { afterAll, beforeAll, expect, test } from 'vitest';
import type { User } from '@/common/admin/user';
import { DAY_MS } from '@/common/base/duration';
import type { HostAccount } from '@/common/fleet/host-account';
import { FakeClock } from '../../support/fake-clock';
import { admin, startTestServer, type TestServer, viewer } from '../../support/test-server';
import { addNodes } from '../fleet/nodes/fleet';
import { report, rulesDocument } from './reported';

const clock = new FakeClock(Date.now());
const enforcer: User = { ...admin, grants: ['enforce'] };
const [KEY_A, KEY_B] = [`SHA256:${'a'.repeat(43)}`, `SHA256:${'b'.repeat(43)}`];
const LOCK = { account: { name: 'ada', action: 'lock' }, reason: 'Left' } as const;
const LDAP = { gap: 'directory', text: '/etc/nsswitch.conf:7: passwd also uses ldap' };
let server: TestServer;

function account(name: string, fingerprint: string, more: Partial<HostAccount> = {}): HostAccount {
  return {
    ...{ name, uid: 1_000, shell: '/bin/sh', groups: [], password: 'locked', isExpired: false },
    ...{ sudo: [], keyLogin: 'yes', passwordLogin: 'no', admin: 'yes', gaps: [] },
    keys: [{ fingerprint, type: 'ssh-ed25519', comment: 'hidden-laptop', isRestricted: false }],
    ...more,
  };
}

const POSTGRES = account('postgres', KEY_B, { uid: 105, admin: 'no' });

async function reportAccounts(nodeId: string, accounts: HostAccount[], summary: object = {}) {
  const json = JSON.stringify({ count: accounts.length, gaps: [], causes: [], ...summary });
  await report(server, nodeId, [
    ...accounts.map(
      (one) => ({ kind: 'account', key: one.name, json: JSON.stringify(one) }) as const,
    ),
    { kind: 'account-summary', key: '', json },
  ]);
  const state = nodeId === 'broken' ? 'error' : 'ok';
  await server.database.prisma.nodeCollector.createMany({
    data: { nodeId, collector: 'privileges', status: {}, state, statusAt: new Date(0) },
    skipDuplicates: true,
  });
}

const lockedOut = async (removal: object) =>
  (await server.as(admin).hostAccess.draftRemoval(removal)).lockedOut.map(({ id }) => id);

beforeAll(async () => {
  server = await startTestServer({ clock });
  const live = ['alone', 'both', 'broken', 'ldap', 'partial', 'shared'].map((id) => ({
    id,
    ageMs: 0,
  }));
  await addNodes(server, [...live, { id: 'off', ageMs: DAY_MS }], clock.wallMs());
  await server.database.prisma.node.updateMany({ data: { capabilities: ['ordered-rules'] } });
  const [ada, bob] = [account('ada', KEY_A), account('bob', KEY_B)];
  await reportAccounts('alone', [ada, { ...bob, admin: 'unknown' }]);
  await reportAccounts('both', [ada, bob, POSTGRES]);
  await reportAccounts('shared', [ada, account('root', KEY_A, { uid: 0 })]);
  await reportAccounts('ldap', [], { gaps: ['directory'], causes: [LDAP] });
  await reportAccounts('partial', [], { count: 3 });
  await reportAccounts('broken', []);
});
afterAll(() => server[Symbol.asyncDispose]());

test('equal accounts are listed once, and incomplete nodes are unknown', async () => {
  const { accounts, nodes } = await server.as(admin).hostAccess.inventory();
  expect(accounts[0]).toMatchObject({
    account: { name: 'ada' },
    nodeIds: ['alone', 'both', 'shared'],
  });
  expect(nodes.flatMap(({ id, gaps }) => gaps.map((gap) => `${id} ${gap}`))).toEqual([
    'broken not-reported',
    'ldap directory',
    'off not-reported',
    'partial not-reported',
  ]);
});

test('other roles find no account in the inventory, search or history', async () => {
  const api = server.as({ ...viewer, role: 'operator' });
  await expect(api.hostAccess.inventory()).rejects.toThrow('requires the role admin');
  const seen = [
    await api.history.compare({ left: { nodeId: 'both' }, right: { nodeId: 'off' } }),
    await api.search.find({ query: 'bob' }),
  ];
  expect(JSON.stringify(seen)).not.toMatch(/bob|hidden-laptop|SHA256/);
});

test('a node is at risk unless an administrator certainly remains', async () => {
  expect(await lockedOut({ account: LOCK.account })).toEqual(['alone']);
  expect(await lockedOut({ fingerprints: [KEY_A] })).toEqual(['alone', 'shared']);
  expect(await lockedOut({ fingerprints: [KEY_B] })).toEqual([]);
});

test('a system account is pointed out', async () => {
  const draft = (name: string) =>
    server.as(admin).hostAccess.draftRemoval({ account: { name, action: 'lock' } });
  expect((await draft('postgres')).asService).toEqual([{ id: 'both', name: 'both' }]);
  expect((await draft('ada')).asService).toEqual([]);
});

test('a removal needs the permission, a target other than root, and an accepted lockout', async () => {
  const { hostAccess } = server.as(enforcer);
  await expect(hostAccess.remove(LOCK)).rejects.toThrow('last administrator of alone');
  await expect(hostAccess.remove({ reason: 'x' })).rejects.toThrow('Select an account');
  const root = { ...LOCK, account: { ...LOCK.account, name: 'root' } };
  await expect(hostAccess.remove(root)).rejects.toThrow('root cannot be locked');
  const accepted = { ...LOCK, acceptLockout: ['alone'] };
  await expect(server.as(admin).hostAccess.remove(accepted)).rejects.toThrow(
    '"enforce" permission',
  );
  expect(await hostAccess.removals()).toEqual([]);
});

test('only a reporting node whose rule passes has confirmed', async () => {
  const { hostAccess } = server.as(enforcer);
  const rules = 'offboarding.lock-ada';
  expect((await hostAccess.remove({ ...LOCK, acceptLockout: ['alone'] })).rules).toEqual([rules]);
  for (const id of ['both', 'ldap', 'off'])
    await report(server, id, [rulesDocument(rules, { locked: 'compliant' })]);
  await report(server, 'alone', [rulesDocument(rules, { locked: 'drifted' })]);
  expect((await hostAccess.removal({ rules })).nodes[1]).toMatchObject({
    ...{ id: 'both', hasOtherSources: true },
    otherSources: ['In the last inventory, ada may still log in.'],
  });
  const locked = account('ada', KEY_A, { isExpired: true, keyLogin: 'no' });
  await reportAccounts('both', [locked, account('bob', KEY_B), POSTGRES]);
  const { nodes } = await hostAccess.removal({ rules });
  expect(Object.fromEntries(nodes.map((node) => [node.id, node]))).toMatchObject({
    alone: { status: 'drifted', evidence: 'mode: expected 644, found 666' },
    both: { status: 'compliant', hasOtherSources: false },
    ldap: {
      status: 'compliant',
      hasOtherSources: true,
      otherSources: [expect.stringContaining(LDAP.text)],
    },
    off: { status: 'no-report' },
    shared: { status: 'pending' },
  });
  expect(await hostAccess.removals()).toEqual([
    { rules, summary: 'Lock the account ada', confirmed: 2, withOtherSources: 1, total: 7 },
  ]);
});

test('an administrator whose removal is still pending does not count as remaining', async () => {
  expect(await lockedOut({ fingerprints: [KEY_B] })).toEqual(['alone', 'both']);
});

test('deleting replaces locking without inheriting its confirmations, and can be ended', async () => {
  const { hostAccess } = server.as(enforcer);
  const acceptLockout = ['alone', 'shared'];
  await hostAccess.remove({
    ...LOCK,
    account: { name: 'ada', action: 'delete' },
    fingerprints: [KEY_A],
    acceptLockout,
  });
  const removals = await hostAccess.removals();
  expect(removals).toMatchObject([
    { summary: 'Delete the account ada', confirmed: 0 },
    { summary: `Revoke the SSH key ${KEY_A}`, confirmed: 0 },
  ]);
  for (const { rules } of removals) await hostAccess.endRemoval({ rules });
  expect(await hostAccess.removals()).toEqual([]);
});

test.each(['J.Doe', 'no', '0123', 'pc$'])(
  'the rule for account %s keeps its name',
  async (name) => {
    const { hostAccess } = server.as(enforcer);
    await hostAccess.remove({ ...LOCK, account: { name, action: 'lock' } });
    expect(await hostAccess.removals()).toContainEqual(
      expect.objectContaining({ summary: `Lock the account ${name}` }),
    );
  },
);

test('a key that sshd refuses keeps no administrator', async () => {
  const [usable] = account('eve', KEY_A).keys;
  const keys = [
    { ...usable, isUsable: true },
    { ...usable, fingerprint: KEY_B, isUsable: false },
  ];
  await reportAccounts('broken', [{ ...account('eve', KEY_A), keys } as HostAccount]);
  expect(await lockedOut({ fingerprints: [KEY_A] })).toContain('broken');
});

test('a revocation is fully confirmed only by a current inventory without the key', async () => {
  const { hostAccess } = server.as(enforcer);
  const acceptLockout = ['alone', 'both', 'broken', 'shared'];
  const [rules = ''] = (
    await hostAccess.remove({ fingerprints: [KEY_A], reason: 'Lost', acceptLockout })
  ).rules;
  await reportAccounts('partial', [], { causes: undefined });
  await reportAccounts('ldap', [], { gaps: ['sudo-directory'] });
  for (const id of ['shared', 'partial', 'ldap'])
    await report(server, id, [rulesDocument(rules, { revoked: 'compliant' })]);
  const { nodes } = await hostAccess.removal({ rules });
  expect(Object.fromEntries(nodes.map(({ id, otherSources }) => [id, otherSources]))).toMatchObject(
    {
      shared: ['ada', 'root'].map((name) => `The last inventory still lists the key for ${name}.`),
      partial: [expect.stringContaining('does not ask sshd and sudo')],
      ldap: [],
    },
  );
});

test('an agent that would reject the rules blocks the removal', async () => {
  await server.database.prisma.node.update({ where: { id: 'off' }, data: { capabilities: [] } });
  const removal = { reason: 'Lost', fingerprints: [`SHA256:${'c'.repeat(43)}`] };
  await expect(server.as(enforcer).hostAccess.remove(removal)).rejects.toThrow('the agent on off');
});
