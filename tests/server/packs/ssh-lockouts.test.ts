import { expect, test } from 'vitest';
import { findSshLockouts, mayAffectLogins } from '@/server/packs/ssh-lockouts';

const PRESENT = Object.entries({
  'base/compliance/ssh.yaml': 'rules: [{ sshd: { settings: { Port: 22 } } }]',
  'base/compliance/motd.yaml': 'rules: [{ motd: { text: Hello } }]',
  'base/generators/keys.yaml': 'path: /root/.ssh/authorized_keys\ntemplate: keys.tpl',
  'base/generators/firewall.yaml': 'path: /etc/nftables.conf\ntemplate: firewall.tpl',
}).map(([path, text]) => ({ path, text }));

test.each([
  ['base/compliance/ssh.yaml', 'sshd: {}', true],
  ['base/compliance/new.yaml', 'rules:\n  - user: { name: ada, locked: true }', true],
  ['base/generators/templates/keys.tpl', '', true],
  ['base/parameters.yaml', '', true],
  ['base/rule-modes.yaml', '', true],
  ['base/compliance/motd.yaml', '', false],
  ['base/generators/templates/firewall.tpl', 'tcp dport ssh accept', false],
  ['base/checks/ssh.yaml', 'ssh', false],
  ['shop/parameters.yaml', '', false],
])('a push of %s with "%s" asks the nodes: %s', (path, text, asks) => {
  const draft = { scope: 'global', base: 1, changes: [{ path, text }] };
  expect(mayAffectLogins(draft, PRESENT)).toBe(asks);
});

test('a node that does not respond is named, and no response at all needs a confirmation', async () => {
  const silent = [{ nodeId: 'n2', name: 'web-2', reason: 'It timed out.' }];
  const answers = [{ nodes: [{ name: 'web-1' }], preview: {} }];
  expect(await findSshLockouts([], async () => ({ answers, silent }), true)).toEqual([
    'Not checked for an SSH lockout: web-2. It timed out.',
  ]);
  await expect(
    findSshLockouts([], async () => ({ answers: [], silent }), true),
  ).rejects.toMatchObject({
    reasonCode: 'ssh-lockout',
  });
});
