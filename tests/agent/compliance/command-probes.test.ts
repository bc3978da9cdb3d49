// @module-tag linux
import { execFileSync } from 'node:child_process';
import { chmodSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { CommandProbes } from '@/agent/compliance/inspection/command-probes';
import { command } from '@/agent/compliance/rule-types/command';
import { withSecrets } from '@/agent/packs/node-parameters';
import { readYaml } from '@/agent/packs/yaml-text';
import { previewRules } from '@/agent/preview/preview-rules';
import { secretCommandsOf } from '@/common/node/secret-commands';
import { systemClock } from '@/common/node/system-clock';
import { ruleFile } from './compliance-rig';
import { SiteRig, write } from './pass/site-rig';
import { runProgram } from './run-program';

let rig: SiteRig;
beforeEach(() => {
  rig = new SiteRig();
});
afterEach(() => rig.stop());

const at = (path: string) => rig.machine.at(path);
const sh = (script: string) => ['sh', '-c', script];
const rule = (keys: object) => ({ name: 'Role', command: keys });
const touching = (more = {}) =>
  rule({ run: ['touch', at('/done')], probe: ['test', '-e', at('/done')], ...more });
const allow = (...exec: string[]) =>
  rig.machine.put('/owner/allowlist.yaml', JSON.stringify({ enforce: ['*'], files: ['/'], exec }));

async function run(one: object, head = {}) {
  rig.deploy({ rules: { db: { rules: [one], ...head } } });
  return (await rig.run('db'))[0];
}

test('a probe finds drift at its interval, and the command repairs it', async () => {
  rig.deploy({ rules: { db: [touching()] } });
  await rig.wait();
  expect(rig.machine.text('/done')).toBe('');
  expect(await rig.run('db')).toMatchObject([{ state: 'compliant' }]);
  rmSync(at('/done'));
  await rig.wait(70);
  expect(rig.machine.text('/done')).toBe('');
});

test.each([
  [{ probe: sh('exit 3'), probe_exit_code: 3 }, 'compliant'],
  [{ probe: ['true'], probe_exit_code: 3 }, 'drifted'],
  [{ probe: ['echo', ' 1 '], probe_output: 1 }, 'compliant'],
  [{ probe: ['echo', '11'], probe_output: '1' }, 'drifted'],
  [{ probe: sh('echo 1; exit 1'), probe_output: '1' }, 'drifted'],
  [{ probe: ['echo', 'x'], probe_output: '' }, 'drifted'],
  [{ probe: 'cat', probe_stdin: 'a\n$b %s', probe_output: 'a\n$b %s' }, 'compliant'],
  [{ probe: 'cat /dev/stdin', probe_stdin: 'a', probe_output: 'a' }, 'compliant'],
  [{ probe: 'cat', stdin: 'a', probe_output: '' }, 'compliant'],
  [{ probe: 'pwd', directory: '/usr', probe_output: '/usr' }, 'compliant'],
  [{ probe: 'printenv A', environment: { A: `'$(x)"` }, probe_output: `'$(x)"` }, 'compliant'],
  [{ probe: ['true'], creates: '/missing' }, 'drifted'],
])('an audit with %j is %s, and runs no command', async (keys, state) => {
  expect(await run(touching(keys), { mode: 'audit' })).toMatchObject({ state });
  expect(rig.machine.text('/done')).toBeUndefined();
});

test.each([
  [{ probe: ['no-such-program'] }, 'could not start'],
  [{ probe: ['/etc/passwd'] }, 'could not start'],
  [{ probe: sh('no-such-program') }, 'could not start'],
  [{ probe: sh('kill -9 $$') }, 'terminated by SIGKILL'],
  [{ probe: sh('kill -9 $$'), probe_stdin: 'x' }, 'was killed'],
  [{ probe: ['sleep', '60'], timeout: '1s' }, 'timed out after 1'],
  [{ user: 'no-such-user' }, 'user no-such-user does not exist'],
  [{ directory: '/no/such' }, 'cannot enter the directory /no/such'],
])('a probe with %j is an error, and no reason to run the command', async (keys, reason) => {
  await rig.open.compliance.stop();
  rig.open = rig.start(undefined, { clock: systemClock });
  expect(await run(touching(keys))).toMatchObject({
    state: 'error',
    reason: expect.stringContaining(reason),
  });
  expect(rig.machine.text('/done')).toBeUndefined();
});

test('the probe decides the result, whatever the exit code of the command', async () => {
  expect(await run(touching({ run: ['true'] }))).toMatchObject({
    state: 'error',
    reason: expect.stringContaining('after remediation, probe test is still exit code 1'),
  });
  expect((await run(touching({ run: sh('echo no >&2; exit 4') }))).reason).toContain('code 4: no');
  const fixed = await run(touching({ run: sh(`touch ${at('/done')}; exit 4`) }));
  expect(fixed).toMatchObject({ state: 'fixed', changes: [expect.any(String)] });
});

test('an undo names the command that it cannot revert, with its context', async () => {
  const { changes } = await run(touching({ stdin: 'private' }));
  await expect(rig.open.enforcer.undo(changes[0])).rejects.toThrow(
    `cannot be undone automatically: it ran "(stdin) touch ${at('/done')}"`,
  );
});

test('a probe can use a program that an earlier rule of the pass installs', async () => {
  const content = `#!/bin/sh\ntest -e ${at('/done')}\n`;
  const install = { 'file-content': { file: '/bin/probe', content, permissions: '755' } };
  rig.deploy({ rules: { db: [install, touching({ probe: [at('/bin/probe')] })] } });
  expect(await rig.run('db')).toMatchObject([{ state: 'fixed' }, { state: 'fixed' }]);
});

test('a command runs as its user, with its groups and home', { tags: ['root'] }, async () => {
  chmodSync(rig.machine.root, 0o777);
  const script = 'id; echo $HOME $USER $A; pwd; cat /dev/stdin; env | grep -c OPSBRO || :';
  const keys = { user: 'daemon', directory: at('/'), environment: { A: 1 }, stdin: 'in\n' };
  await run(rule({ run: sh(`(${script}) >out`), creates: '/out', ...keys }));
  const home = String(execFileSync('getent', ['passwd', 'daemon'])).split(':')[5];
  expect(rig.machine.text('/out')).toBe(
    `${execFileSync('id', ['daemon'])}${home} daemon 1\n${rig.machine.root}\nin\n0\n`,
  );
});

test.each([
  [{ run: 'x' }, 'expected creates, probe or once_per_zone'],
  [{ run: 'x', creates: '/x', probe_output: '1' }, 'expected probe too'],
  [{ run: 'x', probe: 'y', present: false }, 'expected creates too'],
  [{ run: 'x', probe: 'y', probe_exit_code: 127 }, 'did not start'],
  [{ run: 'x', probe: 'y', environment: { 'A;B': '1' } }, 'expected names'],
  [{ run: 'x', probe: 'y', stdin: 'a\0b' }, 'binary data'],
  [{ run: 'x', probe: 'y', user: '-u' }, 'expected a name'],
  [{ run: 'x', probe: 'y', timeout: 'soon' }, 'expected a duration'],
  [{ run: 'x', once_per_zone: true }, 'expected text'],
  [{ run: 'x', once_per_zone: ' ' }, 'expected a value'],
])('%j is refused', (keys, message) => {
  expect(command.parameters.safeParse(keys).error?.message).toContain(message);
});

test('unquoted numbers keep their spelling', () => {
  const keys = 'once_per_zone: 1.10, probe_output: 007, environment: {A: 1.0}';
  expect(readYaml('x', `rules: [{command: {${keys}}}]`).value).toEqual({
    rules: [{ command: { once_per_zone: '1.10', probe_output: '007', environment: { A: '1.0' } } }],
  });
});

test('a probe that is not allowed is unknown, and names the command that allows it', async () => {
  allow('touch');
  const probe = `--rule-command 'test -e ${at('/done')}'`;
  expect(await run(touching(), { mode: 'audit' })).toMatchObject({
    state: 'unknown',
    reason: `the probe is not in the allowlist; run sudo opsbro agent allow ${probe}`,
  });
  expect(await run(touching())).toMatchObject({
    state: 'unknown',
    hold: 'allowlist',
    reason: expect.stringContaining(`--rule-type command ${probe} --rule-command 'touch `),
  });
  expect(rig.machine.text('/done')).toBeUndefined();
});

test.each([
  [{ environment: { BASH_ENV: '/x', A: 'b' } }, '(environment=A,BASH_ENV)'],
  [{ environment: { PATH: '/usr/bin:/bin' } }, '(environment=PATH)'],
  [{ stdin: 'x', probe_stdin: '' }, '(stdin)'],
  [{ directory: '/tmp' }, '(directory=/tmp)'],
  [{ user: process.getuid?.(), directory: '/' }, `(user=${process.getuid?.()} directory=/)`],
])('a command with %j needs an entry that names it', async (keys, context) => {
  const others = ['', '(environment=A) ', '(user=other stdin) '];
  const entries = others.flatMap((prefix) => [`${prefix}test`, `${prefix}touch`]);
  allow(...entries, context.slice(0, -1));
  expect(await run(touching(keys))).toMatchObject({ state: 'unknown', hold: 'allowlist' });
  allow(...entries, `${context} test`);
  expect(await run(touching(keys))).toMatchObject({ state: 'drifted', hold: 'allowlist' });
  allow(`${context} test`, `${context} touch`);
  expect(await run(touching(keys))).toMatchObject({ state: 'fixed' });
});

test("a directory's name cannot imitate an allowed command", async () => {
  allow(`(directory=${at('/a')}) test`);
  rig.machine.put('/a) test /file', '');
  const keys = { directory: at('/a) test '), probe: ['true'] };
  expect(await run(touching(keys))).toMatchObject({ hold: 'allowlist' });
});

test('a sandboxed agent runs no probe as another user', async () => {
  const readAllowlist = () => ({ enforce: [], files: [], exec: ['*'] });
  const probes = new CommandProbes({ run: runProgram, readAllowlist, service: 'confined' });
  Object.assign(rig.open.passes.deps, { probes });
  expect(await run(touching({ user: 'daemon' }), { mode: 'audit' })).toMatchObject({
    state: 'unknown',
    reason: expect.stringMatching(/sandbox forbids changing user.*--rule-type command/),
  });
  expect(await run(touching(), { mode: 'audit' })).toMatchObject({ state: 'drifted' });
});

const SECRET = "zq7hun'ter$&";
const REFERENCE = '{{parameters.key}}';
const parameter = (name: string, value: string, secret = false) => ({
  ...{ name, value, level: 'global', place: '', hides: [] },
  definition: { type: 'string', secret },
});

/** The parameters of a host that received the secret as it was entered for this rule. */
function entered(one: object, value = SECRET, host = 'db-1') {
  const texts = new Map([['compliance/db.yaml', JSON.stringify({ summary: 'x', rules: [one] })]]);
  const files = secretCommandsOf('key', texts, (name) => ({ host: 'db-1', version: '1' })[name]);
  const destinations = [{ values: {}, references: {}, files, isFilesOnly: true }];
  return withSecrets(
    [parameter('key', '', true), parameter('host', host), parameter('version', '2')],
    [{ pack: 'test', name: 'key', scope: 'global', destinations, value, problem: '' }],
  );
}

const storing = (more = {}) =>
  rule({
    run: sh(`cat /proc/[0-9]*/cmdline >${at('/arguments')} 2>&1; cat >${at('/stored')}`),
    stdin: `key=${REFERENCE}`,
    probe: sh(`echo "$KEY"; echo "wrong $KEY" >&2; test "$(cat ${at('/stored')})" = "key=$KEY"`),
    environment: { KEY: REFERENCE, HOST: '{{parameters.host}}' },
    ...more,
  });

/** What the agent has stored, logged and reported. */
async function traces() {
  const stored = readdirSync(at('/data'), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'utf8'));
  const { compliance } = rig.open;
  const reported = [await compliance.plan(), compliance.history(), rig.told, rig.log];
  return JSON.stringify([stored, reported]);
}

test.each(['enforce', 'audit'])('in %s mode, a new secret is probed at once', async (mode) => {
  rig.machine.put('/stored', `key=${SECRET}`);
  const rules = { db: { mode, interval: '1h', rules: [storing()] } };
  rig.deploy({ rules, parameters: entered(storing()) });
  expect(await rig.run('db')).toMatchObject([{ state: 'compliant', secrets: ['key'] }]);
  await rig.wait(120);
  rig.deploy({ rules, parameters: entered(storing(), 'zq7second') });
  await rig.wait(1, 1);
  const [event] = rig.open.compliance.history();
  expect(event).toMatchObject({ to: mode === 'audit' ? 'drifted' : 'fixed' });
  expect(event?.text).toContain('wrong ***');
  expect(await traces()).not.toContain('zq7');
});

test('a secret reaches the command unchanged, and no argument or error', async () => {
  rig.deploy({ rules: { db: [storing()] }, parameters: entered(storing()) });
  await rig.run('db');
  expect(rig.machine.text('/stored')).toBe(`key=${SECRET}`);
  expect(rig.machine.text('/arguments')).toContain(at('/stored'));
  expect(rig.machine.text('/arguments')).not.toContain('zq7hun');
  const failing = storing({ run: sh('cat; exit 1'), probe: ['false'] });
  rig.deploy({ rules: { db: [failing] }, parameters: entered(failing) });
  expect((await rig.run('db'))[0]?.reason).toContain('exited with code 1: key=***');
  expect(await traces()).not.toContain('zq7');
});

test.each([
  [{ run: ['tee', '/dev/null'] }, 'db-1'],
  [{ probe: ['false'] }, 'db-1'],
  [{ stdin: `other ${REFERENCE}` }, 'db-1'],
  [{ probe_stdin: 'x' }, 'db-1'],
  [{ user: 'root' }, 'db-1'],
  [{ directory: '/tmp' }, 'db-1'],
  [{ environment: { KEY: REFERENCE, HOST: 'elsewhere' } }, 'db-1'],
  [{}, 'elsewhere'],
])('the edit %j with the host %s does not get the stored secret', async (edit, host) => {
  rig.deploy({ rules: { db: [storing(edit)] }, parameters: entered(storing(), SECRET, host) });
  expect((await rig.run('db'))[0]?.reason).toContain('was not entered for this command');
  expect(rig.machine.text('/arguments')).toBeUndefined();
});

test('a new value of once_per_zone keeps the secret', async () => {
  const version = '{{parameters.version}}';
  const one = storing({ once_per_zone: version, directory: `/${version}/..`, probe: undefined });
  rig.deploy({ rules: { db: [one] }, parameters: entered(one) });
  expect((await rig.run('db'))[0]?.reason).toContain('waiting for Raft');
});

test.each([
  { run: ['echo', REFERENCE] },
  { probe: ['sh', '-c', `echo ${REFERENCE}`] },
  { probe_output: REFERENCE },
  { once_per_zone: REFERENCE },
  { directory: `/${REFERENCE}` },
])('a secret in %j is refused', async (keys) => {
  rig.deploy({ rules: { db: [storing(keys)] }, parameters: entered(storing(keys)) });
  expect((await rig.run('db'))[0]?.reason).toContain('can only be inserted unchanged');
  expect(await traces()).not.toContain('zq7');
});

/** The state of the drafted rule in a preview. */
async function previewed(deployed: object[], drafted: object, parameters: unknown[] = []) {
  const pack = (rules: object[]) => {
    const text = JSON.stringify({
      summary: 'x',
      mode: 'enforce',
      rules: [write('a', ''), ...rules],
    });
    const files = { compliance: [ruleFile('db', text)], generators: [] };
    return { name: 'test', parameters, templates: [], files };
  };
  const { passes } = rig.open;
  const nodes = { members: () => [], nodeId: '' };
  let state = '';
  await previewRules([pack(deployed)], [pack([drafted])], new Set(['test']), {
    ...{ passes, nodes, evaluator: passes.deps.evaluator },
    onDrafted(steps) {
      state = steps.at(-1)?.reported.state ?? '';
    },
  });
  return state;
}

test('a preview runs a probe only if it is deployed', async () => {
  const probing = (more = {}) => touching({ probe: ['touch', at('/probed')], ...more });
  for (const entry of ['*', 'touch']) {
    allow(entry);
    expect(await previewed([], probing())).toBe('unknown');
    expect(await previewed([{ ...probing(), if: 'False' }], probing())).toBe('unknown');
  }
  allow('*', `(stdin) touch ${at('/probed')}`, `(environment=A) touch ${at('/probed')}`);
  expect(await previewed([], probing({ probe_stdin: 'x' }))).toBe('unknown');
  expect(await previewed([], probing({ environment: { A: 'x' } }))).toBe('unknown');
  expect(rig.machine.text('/probed')).toBeUndefined();
  const edits = [
    { user: 'root' },
    { directory: '/' },
    { probe_stdin: '' },
    { environment: { B: '' } },
  ];
  for (const edit of edits) expect(await previewed([probing()], probing(edit))).toBe('unknown');
  expect(await previewed([probing()], probing({ run: ['other'] }))).toBe('compliant');
  allow(`touch ${at('/probed')}`);
  expect(await previewed([], probing())).toBe('unknown');
  allow();
  expect(await previewed([probing()], probing())).toBe('unknown');
});

test('a preview cannot test whether a text is the secret of a deployed probe', async () => {
  const parameters = entered(storing());
  const guess = storing({ stdin: '', environment: { KEY: SECRET, HOST: 'db-1' } });
  expect(await previewed([storing()], storing(), parameters)).toBe('drifted');
  expect(await previewed([storing()], guess, parameters)).toBe('unknown');
});
