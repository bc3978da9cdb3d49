import { execFileSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ruleOperations } from '@/agent/api/operations';
import { RequestDispatcher } from '@/agent/api/requests/request-dispatcher';
import { ruleHandlers } from '@/agent/api/requests/rule-handlers';
import { editPermissions } from '@/agent/cli/permissions/edit-permissions';
import type { User } from '@/common/admin/user';
import { ComplianceRig } from '../../agent/compliance/compliance-rig';
import { admin, startTestServer, type TestServer } from '../../support/test-server';
import { startTestAgent, type TestAgent } from '../ingest/test-agent';

const mender: User = { ...admin, role: 'operator', grants: ['enforce'] };

let server: TestServer;
let agent: TestAgent;
let rig: ComplianceRig;

const line = (file: string, mode: string) => `
summary: x
mode: ${mode}
rule:
  file-line: {file: ${file}, line: five}
`;

beforeAll(async () => {
  server = await startTestServer();
  agent = await startTestAgent(server);
  rig = new ComplianceRig('enforce: [file-line]\nfiles: [/etc/]\n');
  rig.machine.put('/etc/motd', 'one\n');
  rig.machine.put('/etc/secret', 'hidden\n', 0o600);
  rig.load({
    motd: line('/etc/motd', 'enforce'),
    look: line('/etc/motd', 'audit'),
    secret: line('/etc/secret', 'enforce'),
    two: `
summary: x
rules:
  - { name: a, file-line: { file: "/srv/it's a", line: five }, post_commands: [[echo, a b]] }
  - { name: b, file-line: { file: /etc/b, line: five } }
`,
    home: line('/home/motd', 'enforce'),
  });
  const questions = new RequestDispatcher({
    answerers: ruleHandlers(ruleOperations(rig.open)),
    answers: 'checks',
    clock: agent.clock,
    log: agent.log,
  });
  agent.uplink.onRequest((asked) => questions.answer(asked));
  await agent.until('the agent listens', () => plan('motd').then(Boolean, () => false));
});
afterAll(async () => {
  await agent?.[Symbol.asyncDispose]();
  await server?.[Symbol.asyncDispose]();
  await rig?.stop();
});

const asked = (rules: string) => ({ nodeId: agent.nodeId, rules: `test.${rules}` });
const plan = (rules: string) => server.as(mender).compliance.plan(asked(rules));
const enforce = (rules: string, by = mender) => server.as(by).compliance.enforce(asked(rules));

test('a preview is the diff that the node would make, and changes nothing', async () => {
  const [rule] = await plan('motd');
  expect(rule).toMatchObject({ name: 'file-line', state: 'drifted' });
  expect(rule?.planned[0]).toMatchObject({ text: 'write /etc/motd', refusal: '' });
  expect(rule?.planned[0]?.diff).toContain('+five');
  expect(rig.machine.text('/etc/motd')).toBe('one\n');
});

test('content that is not world-readable stays on the node', async () => {
  const [rule] = await plan('secret');
  expect(rule?.planned).toMatchObject([{ text: 'write /etc/secret', isPrivate: true, diff: '' }]);
  expect(rule?.fix?.command).toBe('');
  expect(JSON.stringify(rule)).not.toContain('hidden');
});

test('a user without the enforce permission is rejected before the node is contacted', async () => {
  await expect(enforce('motd', { ...mender, grants: [] })).rejects.toThrow('"enforce"');
  expect(rig.machine.text('/etc/motd')).toBe('one\n');
});

test('audit mode, a pause and the host allowlist each block remediation', async () => {
  await expect(enforce('look')).rejects.toThrow('test.look is audit-only');
  expect(await enforce('home')).toMatchObject([
    { state: 'drifted', reason: expect.stringContaining('changes to /home/motd are not allowed') },
  ]);
  rig.open.pause.pause('Ada: not now');
  expect(await enforce('motd')).toMatchObject([{ reason: 'changes are paused: Ada: not now' }]);
  rig.open.pause.resume();
  expect(rig.machine.text('/etc/motd')).toBe('one\n');
});

test('remediation runs immediately and is audited with its user and outcome', async () => {
  expect(await enforce('motd')).toEqual([{ name: 'file-line', state: 'fixed', reason: '' }]);
  expect(rig.machine.text('/etc/motd')).toBe('one\nfive\n');
  const { rows } = await server.database.query<{ action: string; after: unknown }>(
    `SELECT action, after FROM "AuditEntry" WHERE "targetName" = 'test.motd' ORDER BY seq DESC LIMIT 2`,
  );
  expect(rows.map(({ action }) => action)).toEqual(['rule.enforced', 'rule.enforce']);
  expect(JSON.stringify(rows[0]?.after)).toContain('file-line: fixed');
});

test('a past change is shown as a diff unless its content was private', async () => {
  const made = async (name: string, mode: number) => {
    rig.machine.put(`/etc/${name}`, 'one\n', mode);
    const id = (await rig.run(name))[0]?.changes[0] ?? '';
    chmodSync(rig.machine.at(`/etc/${name}`), 0o644);
    return server.as(mender).compliance.change({ nodeId: agent.nodeId, id });
  };
  expect((await made('motd', 0o644)).diff).toContain(' one\n+five');
  expect(await made('secret', 0o600)).toEqual({
    text: 'write /etc/secret',
    diff: '',
    isPrivate: true,
  });
});

test('one audit-only rule is fixed once, after the suggested command allows it', async () => {
  const file = "/srv/it's a";
  const fix = (rule = 'a', by = mender) => server.as(by).compliance.fix({ ...asked('two'), rule });
  rig.machine.put(file, 'one\n');
  expect(await fix()).toMatchObject([
    { state: 'drifted', reason: expect.stringContaining('not allowed') },
  ]);

  const command = (await plan('two'))[0]?.fix?.allowCommand;
  const args = execFileSync('sh', ['-c', `printf '%s\\n' ${command}`], { encoding: 'utf8' })
    .trim()
    .split('\n');
  const list = { type: 'string', multiple: true } as const;
  const { values } = parseArgs({
    args: args.slice(4),
    options: { 'rule-type': list, 'rule-path': list, 'rule-command': list },
  });
  const entries = {
    ruleType: values['rule-type'],
    rulePath: values['rule-path'],
    ruleCommand: values['rule-command'],
  };
  for (const edited of editPermissions(
    { names: [], entries, revoke: false },
    { configFile: '', ownerDirectory: rig.machine.at('/owner') },
  ))
    edited.write();
  expect((await plan('two'))[0]?.fix).toMatchObject({ refusal: '', allowCommand: '' });

  await expect(fix('a', { ...mender, grants: [] })).rejects.toThrow('"enforce"');
  await expect(fix('c')).rejects.toThrow('Rule c not found');
  await server.as(admin).rollouts.setPolicy({ needsApproval: true, freezes: [] });
  await expect(fix()).rejects.toThrow('need approval');
  await server.as(admin).rollouts.setPolicy({ needsApproval: false, freezes: [] });
  rig.open.pause.pause('not now');
  expect(await fix()).toMatchObject([{ reason: 'changes are paused: not now' }]);
  rig.open.pause.resume();

  expect(await fix()).toEqual([{ name: 'a', state: 'fixed', reason: '' }]);
  expect([rig.machine.text(file), rig.machine.text('/etc/b')]).toEqual(['one\nfive\n', undefined]);
  rig.machine.put(file, 'one\n');
  expect(await rig.run('two')).toMatchObject([{ state: 'drifted' }, { state: 'drifted' }]);
});
