// Covers: examples/pipeline, server/cli, common/node/remote, agent/cli/login
import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createConsoleClient } from '@/server/api/console/console-client';
import { LabServer } from '../lab/lab-server';
import { PROJECT, until } from '../scripts/launched';
import { type CommandResult, writeTexts } from '../support/console-rig';
import { makeCertificate } from '../support/test-certificate';
import { AgentProcess } from './agent-process';

const scope = 'global';
const home = mkdtempSync(join(tmpdir(), 'opsbro-pipeline-'));
const at = (path: string) => join(home, path);
const LOGIN = at('.config/opsbro/login.json');
const server = new LabServer(at('data'), 0, {
  OPSBRO_TLS_CERT: at('tls.crt'),
  OPSBRO_TLS_KEY: at('tls.key'),
});
const agents = ['a', 'b'].map((name) => new AgentProcess(at(name), ['--packs', at('core')]));
const { api } = createConsoleClient(at('data/server'), 'root');
let variables: Record<string, string>;

/** Runs on a host that has only the command. */
function sh(script: string, given = variables): Promise<CommandResult> {
  const PATH = `${home}:${process.env.PATH}`;
  const env = { PATH, HOME: home, OPSBRO_DATA: at('none'), HOLD: '1s', TIMEOUT: '5m', ...given };
  return new Promise((resolve) =>
    execFile('sh', ['-c', script], { cwd: home, env }, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, stdout, stderr }),
    ),
  );
}

function setCheck(condition: string): void {
  const text = `summary: Load\ncritical_if: "${condition}"\ninterval: 1s\nattempts: 1\n`;
  writeTexts(home, { 'packs/shop/checks/load.yaml': text });
}

const revision = async () => (await api.packs.files.query({ scope })).revision;

beforeAll(async () => {
  const times = { validFromMs: Date.now() - 60_000, validToMs: Date.now() + 86_400_000 };
  const { cert, key } = await makeCertificate({ name: 'localhost', ...times });
  writeTexts(home, {
    'tls.crt': cert,
    'tls.key': key,
    'core/box/pack.yaml': 'name: box\nversion: 1.0.0\nsummary: A box.\n',
    'packs/shop/pack.yaml': 'name: shop\nversion: 1.0.0\nsummary: The shop.\n',
    'packs/shop/parameters.yaml':
      'password: { type: string, secret: true, default: hunter2, help: Password. }\n',
  });
  symlinkSync(join(PROJECT, 'scripts/opsbro.mjs'), at('opsbro'));
  symlinkSync(join(PROJECT, 'examples/pipeline/deploy.sh'), at('deploy.sh'));
  await server.start();
  const url = `https://localhost:${new URL(server.url).port}`;
  for (const [index, agent] of agents.entries()) {
    await server.enrol(Buffer.from(await agent.publicKey(), 'base64'), `web-${index}`);
    agent.start({ url, serverKey: server.serverKey });
  }
  const { id: userId } = await api.auth.setUp.mutate({
    code: new URL(server.setUpLink).hash.slice(1),
    ...{ name: 'Admin', email: 'admin@example.org', password: 'a long test password 42' },
  });
  const scopes = ['packs:read', 'packs:write', 'rollouts:read', 'alerts:read'];
  const { token } = await api.tokens.create.mutate({
    name: 'ci',
    userId,
    scopes,
    expiresInDays: 1,
  });
  const { tls } = await api.enrolment.keys.query();
  variables = { OPSBRO_URL: url, OPSBRO_TOKEN: token, OPSBRO_PIN: tls.spkiPin };
  const areLive = async () =>
    (await api.packs.nodes.query({ scope })).every(({ isLive }) => isLive);
  await until('both agents report', areLive);
});

afterAll(async () => {
  await Promise.all([...agents, server].map((each) => each.kill()));
  rmSync(home, { recursive: true, force: true });
});

test('a login is stored only for a verified server and token, and for its owner alone', async () => {
  const { OPSBRO_URL: URL, OPSBRO_TOKEN: TOKEN, OPSBRO_PIN: PIN } = variables;
  const run = (script: string) => sh(script, { URL, TOKEN, PIN });
  expect((await run('echo $TOKEN | opsbro login $URL')).stderr).toContain('--pin PIN');
  expect((await run('echo x | opsbro login $URL --pin $PIN')).stderr).toContain('Unknown token');
  expect(existsSync(LOGIN)).toBe(false);

  const { stdout } = await run('umask 0; echo $TOKEN | opsbro login $URL --pin $PIN');
  expect(stdout).toContain('as admin@example.org');
  expect(statSync(LOGIN).mode & 0o777).toBe(0o600);
  expect(JSON.parse(readFileSync(LOGIN, 'utf8'))).toEqual({ url: URL, token: TOKEN, pin: PIN });
  expect(await run('opsbro packs history && opsbro alerts history && opsbro logout')).toMatchObject(
    { code: 0, stderr: '' },
  );
  expect(existsSync(LOGIN)).toBe(false);
});

test('an invalid file exits 1', async () => {
  setCheck('1 >');
  const { code, stdout } = await sh('./deploy.sh deploy packs');
  expect(stdout).toContain('load.yaml');
  expect([code, await revision()]).toEqual([1, 0]);
});

test('the check prints a diff without secrets, and deploys nothing', async () => {
  setCheck('1 > 2');
  const { code, stdout, stderr } = await sh('./deploy.sh check packs');
  expect([stderr, code, await revision()]).toEqual(['', 0, 0]);
  expect(stdout).toContain('+critical_if: "1 > 2"');
  expect(stdout).toMatch(/^\+password: .*<secret:/m);
  expect(stdout).not.toContain('hunter2');
});

test('a deployment exits 0 once all nodes have converged, also when it is repeated', async () => {
  for (const text of ['Revision 1 of global, 3 changed', 'No changes']) {
    const { code, stdout, stderr } = await sh('./deploy.sh deploy packs');
    expect([code, await revision()], stderr).toEqual([0, 1]);
    expect(stdout).toContain(text);
    expect(stdout).toContain('Convergence: 2 converged.');
  }
});

test('a change that fails on its canary is rolled back and exits 1', async () => {
  setCheck('3 > 2');
  const { code, stderr } = await sh('HOLD=4m ./deploy.sh deploy packs');
  expect(stderr).toContain('Revision 2 was rolled back');
  expect(code).toBe(1);
});

test('the correction waits for an approval, also across a restart of the server', async () => {
  const policy = await api.rollouts.policy.query();
  await api.rollouts.setPolicy.mutate({ ...policy, needsApproval: true });
  setCheck('0 > 2');
  const unapproved = await sh('TIMEOUT=2s ./deploy.sh deploy packs');
  expect(unapproved).toMatchObject({
    code: 4,
    stderr: expect.stringContaining('rollout approve 4'),
  });

  const repeated = sh('./deploy.sh deploy packs 2>progress');
  await expect.poll(() => readFileSync(at('progress'), 'utf8')).toContain('Waiting');
  await server.stop();
  await server.start();
  await api.rollouts.approve.mutate({ scope, revision: await revision() });
  expect(await repeated).toMatchObject({ code: 0, stdout: expect.stringContaining('2 converged') });
  await api.rollouts.setPolicy.mutate(policy);
});

test('an edit on the server fails the check, instead of being overwritten', async () => {
  const changes = [{ path: 'shop/checks/new.yaml', text: 'summary: New\nwarning_if: 1 > 2\n' }];
  await api.packs.push.mutate({ scope, base: await revision(), reason: 'Edit', changes });
  const { code, stderr } = await sh('./deploy.sh check packs');
  expect(stderr).toMatch(/Edited on the server.*new\.yaml.*packs pull/);
  expect(code).toBe(1);
});
