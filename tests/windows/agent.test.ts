import { execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { networkInterfaces, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openBrowser, openPage } from '../e2e/support/browser';
import { makeFirstAccount } from '../e2e/support/dashboard';
import { type Launched, launch } from '../e2e/support/launched';
import { personApi } from '../e2e/support/person-api';
import { openWine } from './wine';

const PROGRAM = 'C:\\Program Files\\OpsBro';
const work = mkdtempSync(join(tmpdir(), 'opsbro-windows-'));
let wine: Awaited<ReturnType<typeof openWine>>;
let launched: Launched;
let browser: Browser;
let session = '';
let msi = '';

const opsbro = (line: string, input = '') =>
  wine.run([`${PROGRAM}\\node.exe`, `${PROGRAM}\\agent\\opsbro.mjs`, ...line.split(' ')], input);
const output = async (line: string) => (await opsbro(line)).output;
const server = (...words: string[]) =>
  execFileSync(process.execPath, ['dist/agent/opsbro.mjs', ...words, '--data', launched.data], {
    encoding: 'utf8',
  });

function write(path: string, text: string) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
const configure = (path: string, text: string) =>
  write(wine.path(`ProgramData/OpsBro/${path}`), text);

beforeAll(async () => {
  const node = process.env.OPSBRO_TEST_WINDOWS_NODE;
  if (node === undefined) throw new Error('Set OPSBRO_TEST_WINDOWS_NODE to a Windows node.exe.');
  if (Object.keys(networkInterfaces()).length > 0)
    throw new Error('Run "npm run test:windows", which isolates the network.');
  execFileSync('ip', ['-batch', '-'], {
    input:
      'link set lo up\nlink add eth0 type veth peer name eth1\naddress add 192.0.2.1/24 dev eth0\nlink set eth0 up\nlink set eth1 up\n',
  });
  execFileSync(process.execPath, [
    'scripts/build-windows-package.mjs',
    '--node',
    node,
    '--out',
    work,
  ]);
  msi = join(work, readdirSync(work)[0]);
  wine = await openWine();
  launched = await launch();
  browser = await openBrowser();
  ({ session } = await makeFirstAccount(browser, launched));
});

afterAll(async () => {
  await browser?.close();
  wine?.close();
  await launched?.[Symbol.asyncDispose]();
  rmSync(work, { recursive: true, force: true });
});

test('the MSI installs and starts the service, with its data in ProgramData', async () => {
  expect(await wine.run(['msiexec', '/i', msi, '/qn'])).toMatchObject({ code: 0 });
  await expect.poll(() => opsbro('agent info')).toMatchObject({ code: 0 });
  expect(await output('agent info')).toContain('C:\\ProgramData\\OpsBro\\data');
  expect((await wine.run(['cmd', '/c', `${PROGRAM}\\opsbro.cmd`, 'version'])).output).toMatch(
    /^\d+\.\d+/,
  );
  expect(await opsbro('agent start')).toMatchObject({
    code: 1,
    output: expect.stringContaining('is in use by the agent'),
  });
});

test('the pipe rejects a caller without the token', async () => {
  const [socketPath] = readFileSync(wine.path('ProgramData/OpsBro/data/opsbro.pipe'), 'utf8').split(
    '\n',
  );
  write(
    wine.path('call.cjs'),
    `require('http').get(${JSON.stringify({ socketPath, path: '/v1/agent' })}, (r) => console.log(r.resume().statusCode))`,
  );
  expect((await wine.run([`${PROGRAM}\\node.exe`, 'C:\\call.cjs'])).output.trim()).toBe('401');
});

test('collectors and checks report Windows data, and nothing from Linux', {
  timeout: 900_000,
}, async () => {
  await expect.poll(() => output('collectors show networktraffic')).toContain('eth0');
  // On a busy host, the CPU check confirms its result only after five minutes.
  await expect
    .poll(() => output('monitoring state'), { timeout: 480_000, interval: 5_000 })
    .toMatch(/(?:(?:ok|warning|critical) +windows\.\w+.*){4}/s);
  const data = await output('collectors show');
  for (const value of [
    /cpu_all.%idle = \d/,
    /phys_used = \d/,
    /diskusage\.c:\.pct_used = \d/,
    /running_names = .*opsbro-agent/,
  ]) {
    expect(data).toMatch(value);
  }
  const collectors = JSON.parse(await output('collectors state --json'));
  expect(
    collectors
      .filter(({ state }) => state === 'error')
      .map(({ collector, reason }) => `${collector}: ${reason}`),
  ).toEqual([]);
  const checks = JSON.parse(await output('monitoring state --json'));
  expect(
    checks
      .filter(({ applies, pack }) => applies && !['windows', 'system'].includes(pack))
      .map(({ id }) => id),
  ).toEqual([]);
  const rules = JSON.parse(await output('compliance state --json'));
  expect(rules.filter(({ state }) => state !== 'not-eligible').map(({ id }) => id)).toEqual([]);
});

test('it enrols, gossips with a Linux agent and is live on the dashboard', async () => {
  configure(
    'agent.yaml',
    'name: win-1\ngossip:\n  listen: 127.0.0.1:6769\n  seeds: [127.0.0.1:6768]\n',
  );
  const { joinString } = await personApi(launched.url, session)('enrolment.create', {});
  expect((await opsbro('agent join', `${joinString}\r\n`)).output).toContain('has joined');
  expect((await opsbro('agent service-install --wait 90s')).output).toContain('Connected to');
  await expect.poll(() => server('members')).toMatch(/win-1 +● alive/);

  const { page } = await openPage(browser, launched.url, { storageState: session });
  await page.goto(`${launched.url}/nodes/${(await output('agent print id')).trim()}`);
  await page.getByRole('heading', { name: 'win-1' }).waitFor();
  await page.getByText('Host details').click();
  await expect.poll(() => page.locator('main').innerText()).toMatch(/windows.*\d ?%/is);
  await page.screenshot({ path: 'var/test-results/windows.png' });
});

test('deployed packs replace each other', async () => {
  write(join(work, 'packs/shop/pack.yaml'), 'name: shop\nversion: 1.0.0\nsummary: Test.\n');
  // Other tests load this machine, and a check that starts to fail would hold the rollout.
  for (const check of ['linux/checks/cpu', 'linux/checks/load-average', 'windows/checks/cpu'])
    write(join(work, `packs/${check}.yaml`), 'enabled: false\n');
  for (const name of ['first', 'second']) {
    write(
      join(work, 'packs/shop/checks/revision.yaml'),
      `summary: Revision\ncritical_if: "False"\nok_output: ${name} revision\n`,
    );
    const plan = ['--waves', 'all', '--hold', '10s'];
    server('packs', 'push', join(work, 'packs'), '--reason', name, ...plan);
    await expect
      .poll(() => JSON.parse(server('packs', 'rollout', 'status', '--json'))[0], {
        interval: 5_000,
      })
      .toMatchObject({ state: 'done', reason: '', why: name });
    await expect.poll(() => output('monitoring state')).toContain(`${name} revision`);
  }
});

test('a required service that is not running is reported', async () => {
  configure('packs/windows/parameters.yaml', 'required_services: [OPSBRO-AGENT, NoSuchService]\n');
  await expect
    .poll(() => output('collectors run windows_services'))
    .toContain('required_not_running = ["NoSuchService"]');
});

test('rules audit until the allowlist permits them, then remediate', async () => {
  configure('packs/site/pack.yaml', 'name: site\nversion: 1.0.0\nsummary: Test.\n');
  configure(
    'packs/site/compliance/policy.yaml',
    `summary: Policy
mode: enforce
rules:
  - auto-logout: { after: 15m }
  - registry: { key: 'HKLM\\SOFTWARE\\Shop', value_name: Greeting, string: 'Grüße "a" & b\\' }
  - service: { service: Spooler, running: true, enabled: true }
`,
  );
  configure(
    'packs/site/compliance/unix.yaml',
    'summary: Unix\nrules:\n  - file-rights: { file: /etc/passwd, permissions: "644" }\n',
  );
  await expect.poll(() => output('compliance state site.policy')).toMatch(/(?:failing.*){4}/s);
  expect(await output('compliance state site.unix')).toContain('not supported on Windows');

  configure('allowlist.yaml', 'enforce: [auto-logout, registry, service]\n');
  await expect
    .poll(() => output('compliance launch site.policy'), { interval: 5_000 })
    .toMatch(/^● compliant/);
  const policy = 'HKLM\\SOFTWARE\\Microsoft\\Windows\\CurrentVersion\\Policies\\System';
  expect((await wine.run(['reg', 'query', policy])).output).toMatch(
    /InactivityTimeoutSecs +REG_DWORD +0x384/,
  );
  expect((await wine.run(['reg', 'query', 'HKLM\\SOFTWARE\\Shop'])).output).toContain('"a" & b\\');
  expect((await wine.run(['net', 'start'])).output).toContain('Print Spooler');
});

test('the service restarts a killed agent', async () => {
  const { pid } = JSON.parse(await output('agent info --json'));
  // Wine's taskkill sets exit code 0, which means a requested stop.
  await wine.run([`${PROGRAM}\\node.exe`, '-e', `process.kill(${pid})`]);
  await expect
    .poll(() => output('agent info'))
    .toMatch(new RegExp(`pid (?!${pid},).*● connected`, 's'));
});

test('no file operation failed', () => {
  const logs = wine.path('ProgramData/OpsBro/data/log');
  for (const name of readdirSync(logs))
    expect(readFileSync(join(logs, name), 'utf8')).not.toMatch(/EPERM|ENOENT|EBUSY/);
});

test('the service can be removed and installed again, and uninstalling keeps the data', async () => {
  expect(await output('agent service-remove')).toContain('Removed the service');
  expect(await output('agent info')).toContain('No agent is running');
  expect((await opsbro('agent service-install --wait 90s')).output).toContain('Connected to');
  // Wine's installer does not wait for the service to stop before it deletes files.
  await opsbro('agent stop');
  await expect.poll(async () => (await wine.run(['net', 'start'])).output).not.toContain('OpsBro');
  expect(await wine.run(['msiexec', '/x', msi, '/qn'])).toMatchObject({ code: 0 });
  expect(existsSync(wine.path('Program Files/OpsBro/node.exe'))).toBe(false);
  expect(existsSync(wine.path('ProgramData/OpsBro/data/identity/agent.key'))).toBe(true);
});
