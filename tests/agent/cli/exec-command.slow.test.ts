import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openMasterKey } from '@/agent/cluster/master-key';
import { AgentWithCli } from './agent-with-cli';
import { AgentZone } from './agent-zone';

let zone: AgentZone;
let key: string;

beforeAll(async () => {
  zone = new AgentZone(new AgentWithCli());
  zone.built.check('fine', 'summary: Fine.\ncritical_if: "False"\n');
  key = zone.path('master.key');
  zone.masterKey = openMasterKey(key);
  writeFileSync(zone.path('app.log'), 'one\ntwo \u001b[2J\n');
  const logs = { files: [zone.path('app.log')] };
  const allow = ['echo **', 'false'];
  await zone.add('web-1', { groups: ['web'], logs, exec: { allow, masterKeyFile: key } });
  await zone.add('web-2', { groups: ['web'], logs, exec: { allow } });
  await zone.add('db');
  await zone.converged();
});
afterAll(() => zone.built.end());

const exec = (...words: string[]) => zone.run('db', 'exec', '--master-key', key, ...words);

test('identical results are grouped, and a node without an allowlist refuses', async () => {
  expect(await exec('web', '--', 'echo', '$HOME;', '--no-color')).toMatchObject({
    code: 0,
    stdout: 'web-1, web-2: ok\n  $HOME; --no-color\n',
  });
  const all = await exec('*', 'echo hi');
  expect(all.code).toBe(1);
  expect(all.stdout).toMatch(/db: refused .*opsbro agent allow commands/);
  expect((await exec('web & !node::web-1', '--dry-run', 'id')).stdout).toBe('web-2\n');
  expect((await exec('nobody', 'id')).stderr).toContain('No node matches');
  expect((await zone.run('db', 'executors', 'exec', 'web', 'id')).stderr).toContain('--master-key');
});

test('a failure skips the later batches', async () => {
  expect((await exec('web', '--batch', '1', '--stop-on-failure', 'false')).stdout).toBe(
    'web-1: failed (exit code 1)\nweb-2: skipped\n',
  );
});

test('logs are read locally without a key and remotely with it, as text', async () => {
  const path = zone.path('app.log');
  expect((await zone.run('web-1', 'logs', path, '--lines', '1')).stdout).toBe('two ␛[2J\n');
  const words = ['logs', path, '--groups', 'web', '--search', 'ONE', '--master-key', key];
  expect((await zone.run('db', ...words)).stdout).toBe('web-1, web-2: ok\n  one\n');
});

test("the original's routes run a command with the configured master key", async () => {
  const path = `/exec/web?cmd=${btoa('echo hi')}`;
  expect((await zone.call('web-2', 'GET', path)).status).toBe(403);
  const { body: id } = await zone.call('web-1', 'GET', path);
  const results = async () =>
    Object.values(
      ((await zone.call('web-1', 'GET', `/exec-get/${id}`)).body as { res: object }).res,
    );
  const done = { state: 'done', rc: 0, output: 'hi\n' };
  await expect.poll(results).toMatchObject([done, done]);
});

test('a node that is down is reported, and fails the run', async () => {
  await zone.kill('web-2');
  const { code, stdout } = await exec('web', 'echo hi');
  expect(code).toBe(1);
  expect(stdout).toMatch(/^web-1: ok\n {2}hi\nweb-2: no response/);
});
