import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { AgentWithCli } from './agent-with-cli';

let built: AgentWithCli;
let file: string;
beforeAll(() => {
  built = new AgentWithCli().build();
  file = join(built.directory, 'greeting');
  writeFileSync(file, 'hello linux\n');
  const generator = {
    summary: 'People are greeted.',
    path: file,
    template: 'greeting',
  };
  built.definition('generators', 'greeting', JSON.stringify(generator));
  const templates = join(built.packs, 'test/generators/templates');
  mkdirSync(templates);
  writeFileSync(join(templates, 'greeting'), 'hello {{ system_get_os() }}\n');
});
afterAll(() => built.end());

const on = (...words: string[]) => built.on('generators', ...words);

test('an agent shows generator status, planned output and history', async () => {
  await built.start();
  expect(await on('wait-compliant', 'greeting')).toMatchObject({ code: 0, stderr: '' });
  expect((await on('state')).stdout).toContain('● compliant');
  writeFileSync(file, 'bye\n');
  await expect
    .poll(async () => (await on('state')).stdout, { timeout: 30_000 })
    .toContain('failing');
  const { stdout: diff } = await on('state', '--show-diff');
  expect(diff).toMatch(/-bye\n +\+hello linux\n/);
  const late = await on('wait-compliant', 'greeting', '--timeout', '100ms');
  expect(late).toMatchObject({ code: 1, stderr: expect.stringContaining('test.greeting') });
  expect((await on('wait-compliant', 'none')).stderr).toContain('Unknown generator none.');
  const [last] = JSON.parse((await on('history', '--json')).stdout).slice(-1);
  expect(last).toMatchObject({ rules: 'test.greeting', from: 'compliant', to: 'drifted' });
  expect((await on('history')).stdout).toContain('greeting');
  // The allowlist does not permit writing the file.
  expect(readFileSync(file, 'utf8')).toBe('bye\n');
});
