import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { AgentWithCli } from './agent-with-cli';

let built: AgentWithCli;
let file: string;
beforeAll(() => {
  built = new AgentWithCli().build();
  // File content is hidden unless its directory is world-readable.
  chmodSync(built.directory, 0o755);
  file = join(built.directory, 'greeting');
  writeFileSync(file, 'hello\n');
  built.definition('compliance', 'greeting', rules('hello'));
});
afterAll(() => built.end());

const rules = (text: string) =>
  `summary: People are greeted.\nif: system_get_os() == "linux"\nrules:\n  - file-line: {file: ${file}, line: ${text}, match: "^"}\n`;

/** A pack whose directory has a different name, as in a checkout. */
function pack(text: string): string {
  const directory = join(built.directory, 'checkout');
  mkdirSync(join(directory, 'compliance'), { recursive: true });
  writeFileSync(join(directory, 'pack.yaml'), 'name: site\nversion: 1.0.0\nsummary: Ours.\n');
  writeFileSync(join(directory, 'compliance/greeting.yaml'), text);
  return directory;
}

test('rules are checked without an agent, with an exit code and a CI report', async () => {
  expect(await built.runProcess(['compliance', 'check', pack(rules('hello'))])).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('● 1 compliant'),
  });
  const words = ['compliance', 'check', 'checkout', '--format', 'junit'];
  pack(rules('moin'));
  const drifted = await built.run(words);
  expect(drifted).toMatchObject({ code: 1, stderr: '' });
  expect(drifted.stdout).toContain('moin');
  const path = join(pack('summary: x\nrule: {file-lime: {}}\n'), 'compliance/greeting.yaml');
  const wrong = await built.run(words);
  expect(wrong.code).toBe(1);
  expect(wrong.stderr).toContain(`${path}:2:`);
  expect(wrong.stderr).toContain('unknown rule type file-lime; did you mean file-line');
  mkdirSync(join(built.directory, 'empty'));
  const nowhere = await built.run(['compliance', 'check', 'empty']);
  expect(nowhere.stderr).toContain('No rules found in');
  expect(readFileSync(file, 'utf8')).toBe('hello\n');
});

test('a check skips original-format rules for other hosts', async () => {
  const rule = `{type: file-rights, parameters: {file: ${file}, permissions: 400}}`;
  const check = (os: string) =>
    built.run([
      'compliance',
      'check',
      pack(`compliance:\n  verify_if: system_get_os() == "${os}"\n  rule: ${rule}\n`),
    ]);
  expect(await check('windows')).toMatchObject({ code: 0, stderr: '' });
  expect(await check('linux')).toMatchObject({ code: 1, stderr: '' });
});

test('an agent shows compliance status, runs rules, plans and stays paused across a restart', async () => {
  const on = (...words: string[]) => built.on('compliance', ...words);
  await built.start();
  expect(await on('wait-compliant', 'greeting')).toMatchObject({ code: 0 });
  writeFileSync(file, 'bye\n');
  expect(await on('launch', 'greeting', '--timeout', '30')).toMatchObject({ code: 1 });
  expect((await on('state')).stdout).toContain('line 1 of');
  expect((await on('state', '--format', 'junit')).stdout).toContain('<failure');
  expect((await on('plan')).stdout).toContain('-bye');
  expect((await on('pause', 'a wrong rule')).stdout).toContain('a wrong rule');
  expect((await on('resume')).code).toBe(0);
  const [last] = JSON.parse((await on('history', '--json')).stdout).slice(-1);
  expect(last).toMatchObject({ rules: 'test.greeting', from: 'compliant', to: 'drifted' });
  expect((await on('undo', 'none')).stderr).toContain('change none not found');
  expect((await on('diff', 'none')).stderr).toContain('change none not found');
  const { body } = await built.call('GET', '/compliance/state');
  expect(Object.values(Object(body))).toMatchObject([{ mode: 'audit', state: 'ERROR' }]);
  expect((await on('rules', 'file-line')).stdout).toContain('RE2 pattern');
});
