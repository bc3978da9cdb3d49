// @module-tag linux
import { chmodSync, existsSync, readdirSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { stringify } from 'yaml';
import { RunView } from '@/agent/compliance/inspection/run-view';
import { ComplianceRig } from './compliance-rig';
import { driftedRules } from './rule-cases';

let rig: ComplianceRig;
afterEach(() => rig.stop());

const motd = (mode: string, more = '') =>
  `summary: x\nmode: ${mode}\nrule:\n  file-content: {file: /etc/motd, content: "Welcome.\\n"}\n${more}`;

function snapshot(root: string): string[] {
  return readdirSync(root, { recursive: true, encoding: 'utf8' })
    .sort()
    .map((path) => `${path} ${statSync(`${root}/${path}`).ctimeMs}`);
}

test('an audit of every rule type detects drift and changes nothing, regardless of the allowlist', async () => {
  rig = new ComplianceRig();
  rig.machine.put('/var/lib/dpkg/status', '');
  rig.machine.put('/proc/sys/vm/swappiness', '60\n');
  // The real nft would list the firewall of the machine that runs the test, and needs root.
  const noChain = '#!/bin/sh\necho "Error: No such file or directory" >&2\nexit 1\n';
  rig.machine.put('/usr/local/sbin/nft', noChain, 0o755);
  const drifted = driftedRules();
  rig.load({ all: stringify({ summary: 'x', mode: 'audit', rules: drifted }) });
  const before = snapshot(rig.machine.root);
  const rules = await rig.run('all');
  expect(rules.map(({ type }) => type)).toEqual(drifted.flatMap(Object.keys));
  for (const rule of rules) expect(rule).toMatchObject({ state: 'drifted', changes: [] });
  expect(snapshot(rig.machine.root)).toEqual(before);
});

test.each([4_000, 30_000, 90_000, 600_000])(
  'a file runs again when its collector has its first data after %i ms',
  async (delayMs) => {
    rig = new ComplianceRig();
    const { compliance } = rig.open;
    const advance = async (ms: number) => {
      await rig.clock.advance(ms);
      await compliance.settled();
    };
    rig.load({ motd: motd('audit', `interval: 1h\nif: "{{collector.late.value}} == 1"`) });
    await advance(delayMs);
    expect(compliance.stateOf('test.motd')).toBe('UNKNOWN');
    rig.collected = { late: { value: 1 } };
    compliance.collectorRan('late', { intervalMs: 600_000, durationMs: 1 });
    await advance(1_000);
    expect(compliance.stateOf('test.motd')).toBe('DRIFTED');
  },
);

test('a run that a reload interrupts is repeated before its interval ends', async () => {
  rig = new ComplianceRig();
  const { compliance } = rig.open;
  const files = { motd: motd('audit', 'interval: 1h') };
  rig.load(files);
  await rig.clock.advance(2_000);
  await compliance.settled();
  rig.machine.put('/etc/motd', 'Welcome.\n');
  const interrupted = compliance.run('motd');
  rig.load(files);
  await interrupted;
  expect(compliance.stateOf('test.motd')).toBe('DRIFTED');
  await rig.clock.advance(1);
  await compliance.settled();
  expect(compliance.stateOf('test.motd')).toBe('COMPLIANT');
});

test.each([
  ['the same file', motd('audit', 'interval: 1h'), false],
  ['another interval', motd('audit', 'interval: 2h'), false],
  ['another rule', motd('audit', 'interval: 1h').replace('Welcome', 'Hello'), false],
  ['a launch of the same file', motd('audit', 'interval: 1h'), true],
  ['a launch of another rule', motd('audit', 'interval: 1h').replace('Welcome', 'Hello'), true],
])('a slow audit does not absorb the run after a reload: %s', async (_, text, isLaunched) => {
  rig = new ComplianceRig();
  const { compliance } = rig.open;
  const { forget } = RunView.prototype;
  const slowClose = vi.spyOn(RunView.prototype, 'forget').mockImplementationOnce(async function () {
    await forget.call(this);
    await rig.clock.advance(3_000);
  });
  onTestFinished(() => slowClose.mockRestore());
  rig.load({ motd: motd('audit', 'interval: 1h') });
  const interrupted = compliance.run('motd');
  rig.load({ motd: text });
  if (isLaunched) expect((await compliance.run('motd')).state).toBe('drifted');
  await interrupted;
  await rig.clock.advance(3_000);
  await compliance.settled();
  expect(compliance.stateOf('test.motd')).toBe('DRIFTED');
});

test('drift is remediated once, and commands run only after the change', async () => {
  rig = new ComplianceRig();
  const log = rig.machine.at('/ran');
  const text = `summary: x\nmode: enforce\nrule:\n  file-content: {file: /etc/motd, content: new}\n  post_commands: [[sh, -c, 'echo ran >> "$0"', ${log}]]\n`;
  rig.load({ motd: text });
  expect((await rig.run('motd'))[0]).toMatchObject({ state: 'fixed', reason: '' });
  expect((await rig.run('motd'))[0]).toMatchObject({ state: 'compliant', changes: [] });
  expect([rig.machine.text('/etc/motd'), rig.machine.text('/ran')]).toEqual(['new', 'ran\n']);
  expect(rig.told.map(({ state }) => state)).toEqual(['fixed', 'compliant']);
});

test.each([
  ['', 'file-content is not allowed to change this host'],
  ['enforce: [file-content]\n', 'changes to /etc/motd are not allowed'],
  ['enforce: [file-content]\nfiles: [/etc/ssh/]\n', 'changes to /etc/motd are not allowed'],
  ['enforce: all\n', 'allowlist.yaml:1:1: enforce: expected a list'],
])('nothing changes unless the allowlist permits it: %j', async (allowlist, reason) => {
  rig = new ComplianceRig(allowlist);
  rig.load({ motd: motd('enforce') });
  const [rule] = await rig.run('motd');
  expect(rule).toMatchObject({ state: 'drifted', changes: [] });
  expect(rule?.reason).toContain(reason);
  expect(rig.machine.text('/etc/motd')).toBeUndefined();
});

test('an allowlist writable by others is ignored', async () => {
  rig = new ComplianceRig();
  rig.machine.put('/owner/allowlist.yaml', 'enforce: ["*"]\nfiles: [/]\n', 0o666);
  rig.load({ motd: motd('enforce') });
  expect((await rig.run('motd'))[0]?.reason).toContain('is ignored because other users can write');
});

test("a pause blocks the next change and survives a restart; the owner's file takes precedence", async () => {
  rig = new ComplianceRig();
  rig.load({ motd: motd('enforce') });
  rig.open.pause.pause('ada: wrong rule');
  expect((await rig.run('motd'))[0]?.reason).toBe('changes are paused: ada: wrong rule');
  expect(rig.start().pause.reason()).toContain('ada');
  rig.open.pause.resume();
  writeFileSync(rig.machine.at('/owner/force-audit'), '');
  expect((await rig.run('motd'))[0]?.reason).toContain('force-audit exists');
  expect(rig.machine.text('/etc/motd')).toBeUndefined();
});

test('two rules that the plan cannot compare are named and stopped once they loop', async () => {
  rig = new ComplianceRig();
  // This condition might end during a pass.
  const other = `if: file_exists('/')\n${motd('enforce').replace('Welcome', 'Go away')}`;
  rig.load({ a: motd('enforce'), b: other });
  for (let turn = 0; turn < 3; turn++) {
    await rig.run('a');
    await rig.run('b');
  }
  const reasons = async () =>
    [...(await rig.run('a')), ...(await rig.run('b'))].map(({ reason }) => reason).join();
  const fight =
    'remediation loop on /etc/motd, now audit-only: test.a: file-content and test.b: file-content conflict';
  expect(await reasons()).toContain(fight);
  const plan = await rig.open.compliance.plan();
  expect(plan.flatMap(({ planned }) => planned)).toMatchObject([{ refusal: expect.any(String) }]);
  expect(plan.flatMap(({ planned }) => planned)[0]?.refusal).toContain(fight);
  expect(await reasons(), 'a plan changes nothing').toContain(fight);
  rig.open.enforcer.resetLoops();
  expect(await reasons()).toBe(',');
});

test('a repeatedly failing command is retried until it succeeds', async () => {
  rig = new ComplianceRig();
  const words = `[cp, ${rig.machine.at('/mirror')}, ${rig.machine.at('/x')}]`;
  rig.load({
    fetch: `summary: x\nmode: enforce\nrule:\n  command: {run: ${words}, creates: /x}\n`,
  });
  for (let run = 0; run < 4; run++) {
    expect((await rig.run('fetch'))[0]?.reason).toContain('No such file');
  }
  rig.machine.put('/mirror', '');
  expect((await rig.run('fetch'))[0]?.state).toBe('fixed');
});

test('a change is rolled back unless the file was modified since', async () => {
  rig = new ComplianceRig();
  rig.machine.put('/etc/motd', 'old', 0o600);
  rig.load({ motd: motd('enforce') });
  const [id = ''] = (await rig.run('motd'))[0]?.changes ?? [];
  const undone = await rig.open.enforcer.undo(id);
  expect(rig.machine.text('/etc/motd')).toBe('old');
  await rig.open.enforcer.undo(undone);
  expect(rig.machine.text('/etc/motd')).toBe('Welcome.\n');
  rig.machine.put('/etc/motd', 'by a person');
  await expect(rig.open.enforcer.undo(id)).rejects.toThrow('modified by another process');
  expect(readdirSync(rig.machine.at('/etc')).sort()).toEqual(['group', 'motd', 'passwd']);
});

test('permissions are rolled back only if unchanged since remediation', async () => {
  rig = new ComplianceRig();
  rig.machine.put('/etc/key', '', 0o644);
  rig.load({
    key: 'summary: x\nmode: enforce\nrule:\n  file-rights: {file: /etc/key, permissions: "0640"}\n',
  });
  const [id = ''] = (await rig.run('key'))[0]?.changes ?? [];
  chmodSync(rig.machine.at('/etc/key'), 0o600);
  await expect(rig.open.enforcer.undo(id)).rejects.toThrow('have changed since');
  chmodSync(rig.machine.at('/etc/key'), 0o640);
  await rig.open.enforcer.undo(id);
  expect(rig.machine.mode('/etc/key')).toBe(0o644);
});

test('the next agent cleans up an interrupted change', async () => {
  rig = new ComplianceRig();
  rig.load({ motd: motd('enforce') });
  const [id = ''] = (await rig.run('motd'))[0]?.changes ?? [];
  const path = rig.machine.at(`/data/compliance/changes/${id}.json`);
  renameSync(path, `${path}.begun`);
  rig.machine.put(`/etc/.opsbro-${id}`, 'Welc');
  rig.start();
  await expect.poll(() => existsSync(path)).toBe(true);
  expect(rig.machine.text(`/etc/.opsbro-${id}`)).toBeUndefined();
  expect(rig.machine.text('/etc/motd')).toBe('Welcome.\n');
});

test('a change whose command failed is restored and made again later', async () => {
  rig = new ComplianceRig();
  const command = `post_commands: [[cat, ${rig.machine.at('/ready')}]]`;
  rig.load({
    motd: `summary: x\nmode: enforce\nrule:\n  file-content: {file: /etc/motd, content: new}\n  ${command}\n`,
  });
  const [first] = await rig.run('motd');
  expect([first?.state, first?.reason]).toEqual(['error', expect.stringContaining('No such file')]);
  expect(rig.machine.text('/etc/motd')).toBeUndefined();
  rig.machine.put('/ready', '');
  expect((await rig.run('motd'))[0]).toMatchObject({ state: 'fixed' });
  expect(rig.machine.text('/etc/motd')).toBe('new');
  expect((await rig.run('motd'))[0]).toMatchObject({ state: 'compliant' });
});

test('the first matching environment applies, and after an error the rest is unknown', async () => {
  rig = new ComplianceRig();
  const text = `
name: Original
verify_if: "True"
mode: enforcing
rules:
  - name: first
    type: file-content
    variables: {is_debian: "{{collector.system.os}} == 'debian'"}
    environments:
      - {name: alpine, if: "{{collector.system.os}} == 'alpine'", parameters: {file: /etc/a, content: a}}
      - {name: debian, if: "{{variables.is_debian}}", parameters: {file: /etc/b, content: "{{collector.system.os}}"}}
  - {name: second, type: file-rights, if: "False", parameters: {file: /etc/b}}
  - {name: third, type: file-rights, parameters: {file: /etc/b, owner: nobody-here}}
  - {name: fourth, type: directory, parameters: {directory: /etc/c}}
`;
  rig.load({ original: text }, 'compliance');
  const rules = await rig.run('original');
  expect(rules.map(({ state }) => state)).toEqual(['fixed', 'not-eligible', 'error', 'unknown']);
  expect(rules[3]?.reason).toBe('skipped because third failed');
  const states = ['first', 'Original', 'none'].map((name) => rig.open.compliance.stateOf(name));
  expect(states).toEqual(['FIXED', 'ERROR', undefined]);
  expect([rig.machine.text('/etc/a'), rig.machine.text('/etc/b')]).toEqual([undefined, 'debian']);
});

test('rules run by themselves at their interval', async () => {
  rig = new ComplianceRig();
  rig.load({ motd: motd('audit', 'interval: 5m\n') });
  const lookedMs = () => rig.open.compliance.reports()[0]?.rules[0]?.atMs ?? 0;
  await rig.clock.advance(3_000);
  await expect.poll(lookedMs).toBeGreaterThan(0);
  const firstMs = lookedMs();
  await rig.clock.advance(200_000);
  expect(lookedMs()).toBe(firstMs);
  await rig.clock.advance(120_000);
  await expect.poll(lookedMs).toBeGreaterThan(firstMs);
});
