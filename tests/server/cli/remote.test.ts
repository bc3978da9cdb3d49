import { chmodSync, existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { openAlertClient } from '@/agent/cli/alert-client';
import { serverCall } from '@/agent/uplink/server-api/server-call';
import { writeLogin } from '@/common/node/remote/login-file';
import { readRemoteSettings } from '@/common/node/remote/remote-settings';
import { HOST_COMMANDS } from '@/server/cli/choose-server';
import { COMMANDS } from '@/server/cli/command-list';
import { recordLastDatabase } from '@/server/db/last-database';
import { apiToken } from '@/tests/support/api-token';
import { type ConsoleRig, runServerCommandIn, startConsoleRig } from '@/tests/support/console-rig';
import { admin, startTestServer, type TestServer } from '@/tests/support/test-server';
import { addNodes } from '../fleet/nodes/fleet';

const OTHER_PIN = Buffer.alloc(32, 1).toString('base64');
const PACK = { 'shop/pack.yaml': 'name: shop\nversion: 1.0.0\nsummary: Shop.\n' };

let local: ConsoleRig;
let server: TestServer;
let variables: { url: string; token: string; pin: string };

beforeAll(async () => {
  local = await startConsoleRig();
  server = await startTestServer({ isEncrypted: true });
  const { spkiPin: pin } = (await server.as(admin).enrolment.keys()).tls;
  variables = {
    url: server.url,
    token: await apiToken(server, ['*:read', '*:write', 'enforce']),
    pin,
  };
});
afterAll(async () => {
  await server[Symbol.asyncDispose]();
  await local[Symbol.asyncDispose]();
});

/** @param data by default, that of a host without a server */
const run = (words: string, remote: object = variables, data = local.folder()) =>
  runServerCommandIn({ data, remote }, words.split(' '));

function storedLogin(login = variables) {
  const loginFile = join(local.folder(), 'login.json');
  writeLogin(loginFile, login);
  return { loginFile };
}

describe('with a token', () => {
  const listings = COMMANDS.filter(
    ({ path, arguments: given }) =>
      /\b(list|show|status|history|nodes|runs|pending|scopes|verify|services)$/.test(path) &&
      Object.values(given).every((schema) => schema.safeParse(undefined).success),
  ).map(({ path }) => path);

  test.each([
    ...listings,
    'config export',
    'call nodes.list {}',
    'call auth.me',
    'join-token create',
  ])('%s works', async (words) => {
    expect(await run(words)).toMatchObject({ code: 0, stderr: '' });
  });

  test('only commands for the installation have no --remote', () => {
    expect(COMMANDS.filter(({ options }) => !options.remote).map(({ path }) => path)).toEqual([
      ...['service-install', 'service-uninstall', 'service-remove', 'builds export'],
    ]);
    expect(COMMANDS.filter(({ path }) => HOST_COMMANDS.has(path))).toHaveLength(HOST_COMMANDS.size);
  });

  test('a push is audited under its name', async () => {
    expect(await run(`packs push ${local.folder(PACK)} --reason Add`)).toMatchObject({ code: 0 });
    const { entries } = await server.as(admin).audit.list({});
    expect(entries[0]).toMatchObject({ action: 'packs.push', source: 'token:script' });
  });

  test('a large configuration is accepted, as on the console', async () => {
    const folder = local.folder({ 'a.yaml': `${'# A comment.\n'.repeat(7_000)}channels: []\n` });
    expect(await run(`config apply ${folder}`)).toMatchObject({ code: 0, stderr: '' });
  });

  test('a silence for an ambiguous or unknown name is refused', async () => {
    await addNodes(
      server,
      ['a', 'b'].map((id) => ({ id, name: 'twin', ageMs: 0 })),
      Date.now(),
    );
    const alerts = openAlertClient({ environment: { remote: variables } });
    const silence = { kind: 'silence', reason: 'Test', durationMs: 60_000, roles: [], checks: [] };
    await expect(alerts.silence({ ...silence, node: 'twin' })).rejects.toThrow('a, b');
    await expect(alerts.silence({ ...silence, node: 'twi' })).rejects.toThrow('not found');
    expect(await alerts.silences()).toEqual([]);
    await server.database.query('DELETE FROM "Node"');
  });

  test('the status omits what it may not read', async () => {
    const token = await apiToken(server, ['health:read']);
    const { stdout } = await run('status --json', { ...variables, token });
    expect(JSON.parse(stdout)).toMatchObject({
      pid: null,
      backups: null,
      health: { version: '0.0.0-test' },
    });
  });

  test.each([
    'tokens create more --user ada@example.org --scope *:write',
    'users reset-link ada@example.org',
    'keys rotate',
    'packs policy approval off',
  ])('%s is refused', async (words) => {
    expect((await run(words)).stderr).toMatch(/^API tokens cannot .* on the server host\.$/);
  });

  test('a rule is refused, with its file', async () => {
    const rule =
      'summary: A\nrules:\n  - { name: a, type: directory, parameters: { path: /srv/a } }\n';
    const folder = local.folder({ ...PACK, 'shop/compliance/a.yaml': rule });
    expect((await run(`packs push ${folder} --reason Add`)).stderr).toContain(
      'needs the scope rules:deploy, because these files can change hosts: shop/compliance/a.yaml.',
    );
  });
});

describe('the error names the fix', () => {
  test.each([
    [{ pin: OTHER_PIN }, /does not match the pin.*update OPSBRO_PIN.*Settings → Enrolment/],
    [{ pin: undefined }, /not trusted.*OPSBRO_PIN.*NODE_EXTRA_CA_CERTS/],
    [{ pin: 'AB:CD' }, /Invalid certificate pin.*keys show/],
    [{ token: 'opsk_wrong' }, /^Unknown token\. Set OPSBRO_TOKEN/],
    [{ token: 'opsk_a\nb' }, /^Invalid API token\. Expected one word that starts with opsk_\.$/],
    [{ token: undefined }, /No token .* Set OPSBRO_TOKEN/],
    [{ url: undefined }, /Set OPSBRO_URL/],
    [{ url: 'localhost:7788' }, /use the form https:/],
    [{ url: 'http://ops.invalid' }, /expected https:/],
  ])('for %o', async (change, error) => {
    const { code, stderr } = await run('nodes', { ...variables, ...change });
    expect(stderr).toMatch(error);
    expect(code).toBe(1);
  });

  test('for the Slack bot, which has no pin', async () => {
    const call = serverCall({ url: variables.url, token: variables.token });
    await expect(call('query', 'nodes.list', {})).rejects.toThrow(
      /is not trusted \(\w+\)\. Add its file, or that of its CA, to NODE_EXTRA_CA_CERTS\.$/,
    );
  });

  test('for the address of a page', async () => {
    const url = `${server.url}/nodes`;
    expect((await run('nodes', { ...variables, url })).stderr).toContain('without a path');
  });

  test('for an expired token', async () => {
    const expired = { ...variables, token: await apiToken(server, ['*:read']) };
    await server.database.query(`UPDATE "ApiToken" SET "expiresAt" = '2020-01-01' WHERE id = $1`, [
      expired.token.split('_')[1],
    ]);
    expect((await run('nodes', expired)).stderr).toMatch(/has expired.*Set OPSBRO_TOKEN/);
    expect((await run('nodes', storedLogin(expired))).stderr).toMatch(/expired.*"opsbro login"/);
  });

  test('for a missing scope, before a push that it could not follow', async () => {
    const token = await apiToken(server, ['packs:read', 'packs:write']);
    const folder = local.folder({ 'shop/pack.yaml': `${PACK['shop/pack.yaml']}# New.\n` });
    const { stderr } = await run(`packs push ${folder} --reason Lost --wait`, {
      ...variables,
      token,
    });
    expect(stderr).toMatch(/lacks the scope rollouts:read\. Create one/);
    expect((await run('packs history')).stdout).not.toContain('Lost');
  });
});

describe('a stored login', () => {
  test('is used alone, and lends its pin to the same address', async () => {
    expect((await run('status', storedLogin())).stdout).toContain(server.url);
    const remote = { ...storedLogin(), url: `${server.url}/`, token: `${variables.token}\r\n` };
    expect((await run('status', remote)).code).toBe(0);
  });

  test('does not replace an empty OPSBRO_TOKEN', async () => {
    const remote = { ...readRemoteSettings({ OPSBRO_TOKEN: '' }), ...storedLogin() };
    expect((await run('status', remote)).stderr).toContain('OPSBRO_TOKEN is empty');
  });

  test('is never sent to another address', async () => {
    const remote = { ...storedLogin(), url: local.server.url };
    expect((await run('status', remote)).stderr).toContain('No token for');
  });

  test('is refused if others can read it, which does not affect a local server', async () => {
    const remote = storedLogin();
    chmodSync(remote.loginFile, 0o644);
    expect((await run('status', remote)).stderr).toContain('chmod 600');
    expect((await run('status', remote, local.data)).code).toBe(0);
  });

  test.each([
    'restore a.backup',
    'check',
    'move --to-postgres',
    'setup-link',
    'builds publish signed',
    'backup --to a.backup',
  ])('does not run %s', async (words) => {
    const data = local.folder();
    expect((await run(words, storedLogin(), data)).stderr).toContain('Run it on the server host');
    expect((await run(`${words} --remote`, variables, data)).stderr).toContain(
      'cannot use a token',
    );
    expect(existsSync(join(data, 'server'))).toBe(false);
  });
});

describe('on a server host', () => {
  test('its own token changes nothing, whatever its scopes', async () => {
    const remote = { url: local.server.url, token: await apiToken(local.server, ['nodes:read']) };
    expect(await run('users list', remote, local.data)).toMatchObject({ code: 0, stderr: '' });
    expect((await run('users list --remote', remote, local.data)).stderr).toContain('users:read');
  });

  test.each([{}, { url: 'nonsense' }, { url: undefined }, { token: 'x y' }, { pin: '?' }])(
    "another server's variables with %o only cause a warning",
    async (change) => {
      const { code, stdout, stderr } = await run('status', { ...variables, ...change }, local.data);
      expect(code).toBe(0);
      expect(stdout).toContain(`pid ${process.pid}`);
      expect(stderr).toMatch(/^Warning: using the server on this host.*--remote/);
    },
  );

  test('--data and --remote each select a server', async () => {
    expect(await run(`status --data ${local.data}`)).toMatchObject({ code: 0, stderr: '' });
    expect((await run('status --remote', variables, local.data)).stdout).toContain(server.url);
    expect((await run('status --remote', {}, local.data)).stderr).toContain('opsbro login URL');
    expect((await run(`status --remote --data ${local.data}`)).stderr).toContain('either');
  });

  test("a stopped server is not reported with another's status", async () => {
    const data = local.folder();
    mkdirSync(join(data, 'server'));
    recordLastDatabase(join(data, 'server'), undefined);
    expect((await run('status', variables, data)).stderr).toContain('No server is running');
  });

  test('a restore on a new host still reads its file, after a warning', async () => {
    const { stderr } = await run('restore missing.backup');
    expect(stderr).toMatch(/^Warning: .* must run on the server host.*\n.*missing\.backup/);
  });
});

describe('on a host without a server', () => {
  test.each([
    'backup',
    'backup --to OUT/a.backup',
    'check',
    'restore missing.backup',
    'restore IN/damaged.backup',
    'restore IN/damaged.backup --database-url-file IN/url',
    'backup --database-url-file IN/url',
    'move --to-postgres --database-url-file IN/url',
    'move --from-postgres --database-url-file IN/url',
    'builds publish IN',
    'setup-link',
    'packs pull OUT/packs',
  ])('%s fails and leaves nothing behind', async (words) => {
    const out = local.folder();
    const input = local.folder({ 'damaged.backup': 'text', url: `postgresql:///none?host=${out}` });
    const line = words.replaceAll('IN', input).replace(' OUT', ` ${out}`);
    expect((await run(line, {}, join(out, 'new', 'data'))).code).not.toBe(0);
    expect(readdirSync(out)).toEqual([]);
  });

  test('empty directories from a failed command of 0.4.0 do not select this host', async () => {
    const data = local.folder();
    mkdirSync(join(data, 'server', 'pg.lock'), { recursive: true });
    expect((await run('status', variables, data)).stdout).toContain(server.url);
  });
});
