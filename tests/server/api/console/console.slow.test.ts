import { execFileSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { systemClock } from '@/common/node/system-clock';
import { recordDeliveryFailure } from '@/server/alerting/channels/channel-store';
import { consolePath } from '@/server/api/console/console-path';
import { type ConsoleServer, openConsoleServer } from '@/server/api/console/console-server';
import type { CliOutput } from '@/server/cli/cli-output';
import { runServerProgram } from '@/server/cli/program';
import { quietLog } from '../../../support/test-database';
import { admin, startTestServer, type TestServer } from '../../../support/test-server';

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

const data = mkdtempSync(join(tmpdir(), 'opsbro-console-'));
const directory = join(data, 'server');
let server: TestServer;
let local: ConsoleServer;

beforeAll(async () => {
  server = await startTestServer();
  mkdirSync(directory, { mode: 0o700 });
  local = await open();
});

afterAll(async () => {
  await local.close();
  await server[Symbol.asyncDispose]();
  rmSync(data, { recursive: true, force: true });
});

function open(): Promise<ConsoleServer> {
  return openConsoleServer({
    services: server.services,
    directory,
    log: quietLog,
    setUpLink: async () => 'http://example.org/setup#code',
  });
}

/** Runs a CLI command and returns its output. */
async function run(...words: string[]) {
  const said: string[] = [];
  const complaints: string[] = [];
  const out: CliOutput = {
    line: (text = '') => void said.push(text),
    json: (value) => void said.push(JSON.stringify(value)),
    table: (columns, rows) => void said.push(...[columns, ...rows].map((row) => row.join(' | '))),
    error: (sentence) => void complaints.push(sentence),
    step: () => undefined,
    done: () => undefined,
  };
  const environment = { data: undefined, databaseUrl: undefined, user: 'root' };
  const code = await runServerProgram(words, {
    out,
    environment,
    projectDirectory: '/nowhere',
    clock: systemClock,
  });
  return { code, said, complaints };
}

test('only the owner of the server may open its socket', () => {
  expect(statSync(consolePath(directory)).mode & 0o777).toBe(0o600);
});

test('a second server does not take the socket of the first', async () => {
  await expect(open()).rejects.toThrow(new RegExp(`in use by the server with pid ${process.pid}`));
  expect((await run('status', '--data', data)).code).toBe(0);
});

test('the console user is an admin and is named in the audit log', async () => {
  const { code, said } = await run('join-token', 'create', '--note', 'web', '--data', data);
  expect(code).toBe(0);
  expect(said).toEqual([expect.stringMatching(/^ops1\./)]);
  const list = await run('join-token', 'list', '--data', data);
  expect(list.said[1]).toMatch(/open \| 0 of 1 \| .* \| web/);
  const { entries } = await server.services.audit.list({
    limit: 5,
    action: 'enrolment-token.create',
  });
  expect(entries[0]).toMatchObject({ actorName: 'root', door: 'console' });
});

test('every list command supports JSON output', async () => {
  for (const words of [
    ['status'],
    ['users', 'list'],
    ['keys', 'show'],
    ['join-token', 'list'],
    ['audit', 'verify'],
    ['setup-link'],
  ]) {
    const { code, said } = await run(...words, '--json', '--data', data);
    expect([words, code]).toEqual([words, 0]);
    expect(() => JSON.parse(said.join(''))).not.toThrow();
  }
});

test('a failing channel fails only "status --check", with the problems of the health API', async () => {
  const channel = { name: 'ops', kind: 'webhook', values: { address: server.url }, terms: {} };
  const saved = await run('call', 'channels.save', JSON.stringify(channel), '--data', data);
  const { id } = JSON.parse(saved.said.join(''));
  await recordDeliveryFailure(server.database, id, { reason: 'HTTP 500.', nowMs: Date.now() });
  const { code, said } = await run('status', '--check', '--json', '--data', data);
  const { problems, health } = JSON.parse(said.join(''));
  expect(code).not.toBe(0);
  expect(problems).toContain('Channel “ops” is failing: HTTP 500.');
  expect(health).toMatchObject({ state: 'degraded', problems });
  // The container's health check runs this.
  expect((await run('status', '--data', data)).code).toBe(0);
  await run('call', 'channels.remove', JSON.stringify({ id }), '--data', data);
});

test('a pack folder is deployed, diffed and rolled back', async () => {
  const folder = join(data, 'packs');
  mkdirSync(join(folder, 'linux/checks'), { recursive: true });
  mkdirSync(join(folder, '.git'));
  writeFileSync(join(folder, '.git/config'), '');
  writeFileSync(join(folder, 'README.md'), 'Ours.');
  writeFileSync(join(folder, 'linux/checks/ours.yaml'), 'summary: Ours\npassive: true\n');
  const say = (...words: string[]) => run('packs', ...words, '--data', data);
  const pushed = await say('push', folder, '--reason', 'We want it');
  expect([pushed.complaints, pushed.said[0]]).toEqual([
    [],
    expect.stringMatching(/^Revision 1 of global, 1 changed/),
  ]);
  expect((await say('push', folder, '--reason', 'Again')).complaints).toEqual([
    `${folder} is already deployed.`,
  ]);
  expect((await say('rollback', '0', '--reason', 'No')).said[0]).toMatch(/^Revision 2 of global/);
  const { said } = await say('history');
  expect(said.slice(1)).toEqual([
    expect.stringMatching(/^2 \| .* \| root \| No \| removed linux\/checks\/ours\.yaml$/),
    expect.stringMatching(/^1 \| .* \| root \| We want it \| added linux\/checks\/ours\.yaml$/),
  ]);
  await say('rollback', '1', '--reason', 'Yes');
  const copy = join(data, 'copy');
  expect((await say('pull', copy)).code).toBe(0);
  for (let at = 0; at < 18; at++) {
    writeFileSync(join(folder, `linux/notes-${at}.md`), '"a line"\n'.repeat(25_000));
  }
  const large = await say('push', folder, '--reason', 'All of it');
  expect(large.complaints).toEqual([]);
  expect(large.said[0]).toMatch(/^Revision 4 of global, 18 changed/);
  expect(readFileSync(join(copy, 'linux/checks/ours.yaml'), 'utf8')).toContain('passive');
});

test('pushing a folder overwrites server-side edits only on request', async () => {
  const folder = join(data, 'repository');
  mkdirSync(join(folder, 'linux'), { recursive: true });
  const git = (...words: string[]) =>
    execFileSync('git', ['-C', folder, '-c', 'user.name=A', '-c', 'user.email=a@b.c', ...words]);
  const write = (text: string) => writeFileSync(join(folder, 'linux/notes.md'), text);
  const push = (...words: string[]) =>
    run('packs', 'push', folder, '--reason', 'So', '--data', data, ...words);
  git('init', '-q');
  write('one');
  git('add', '.');
  git('commit', '-qm', 'One');
  expect((await push()).complaints).toEqual([]);
  const { packs } = server.as(admin);
  const { revision: base, source, sourced } = await packs.files({ scope: 'global' });
  expect([sourced, source]).toEqual([base, expect.stringMatching(/^[0-9a-f]{12} of repository$/)]);

  const changes = [{ path: 'linux/notes.md', text: 'edited here' }];
  await packs.push({ scope: 'global', base, reason: 'Here', changes });
  expect(await packs.files({ scope: 'global' })).toMatchObject({ source, sourced: base });
  write('two');
  expect((await push()).complaints).toEqual([
    expect.stringMatching(/^Edited on the server since .*: linux\/notes\.md\. .*--replace/),
  ]);
  expect((await push('--replace')).complaints).toEqual([]);
  const { source: after, files } = await packs.files({ scope: 'global' });
  expect([after, files]).toEqual([
    `${source}, with changes`,
    [{ path: 'linux/notes.md', text: 'two' }],
  ]);
});

test('rule files in Windows encodings are decoded, and a skipped link is reported', async () => {
  const folder = join(data, 'encoded');
  const rules = join(folder, 'prometheus/rules');
  const text = 'groups: [{ name: café }]';
  mkdirSync(rules, { recursive: true });
  writeFileSync(join(rules, 'wide.yaml'), `\ufeff${text}`, 'utf16le');
  writeFileSync(join(rules, 'legacy.yaml'), text, 'latin1');
  symlinkSync('wide.yaml', join(rules, 'link.yaml'));
  const { said, complaints } = await run(
    'packs',
    'push',
    folder,
    '--reason',
    'Rules',
    '--data',
    data,
  );
  expect(complaints).toEqual([]);
  expect(said[0]).toContain('prometheus/rules/link.yaml (symbolic link)');
  const { packs } = server.as(admin);
  const { files } = await packs.files({ scope: 'global' });
  expect(files.map((file) => file.text)).toEqual([text, text]);
});

test('unsupported files in a repository are skipped and listed', async () => {
  const folder = join(data, 'whole');
  mkdirSync(join(folder, 'linux/collectors'), { recursive: true });
  writeFileSync(join(folder, 'linux/notes.md'), 'A whole pack.');
  writeFileSync(join(folder, 'linux/collectors/ours.ts'), 'export default 1;');
  writeFileSync(join(folder, 'linux/logo.png'), Buffer.from([0, 255]));
  const push = () => run('packs', 'push', folder, '--reason', 'All', '--data', data);
  const { said, complaints } = await push();
  expect(complaints).toEqual([]);
  expect(said).toEqual([
    'Skipped, because only definitions and text files can be pushed: linux/collectors/ours.ts, linux/logo.png.',
    expect.stringMatching(/^Revision \d+ of global/),
    '  remove prometheus/rules/legacy.yaml',
    '  remove prometheus/rules/wide.yaml',
    expect.stringMatching(/^To undo this, run "opsbro packs rollback \d+ --reason Undo"/),
  ]);
  // A file that belongs in the push is never skipped.
  writeFileSync(join(folder, 'linux/größe.yaml'), 'a: 1');
  expect((await push()).complaints).toEqual([
    expect.stringMatching(/whole\/linux\/größe\.yaml: expected a \.yaml, \.tpl or \.md file/),
  ]);
});

test('a rollout in waves can be shown, paused, changed and rolled back', async () => {
  const folder = join(data, 'in-waves');
  mkdirSync(join(folder, 'linux'), { recursive: true });
  writeFileSync(join(folder, 'linux/notes.md'), 'In waves.');
  const say = (...words: string[]) => run('packs', ...words, '--data', data);
  const push = (waves: string) => say('push', folder, '--reason', 'Slowly', '--waves', waves);
  expect((await push('1, linux &')).complaints).toEqual([
    expect.stringMatching(/^Invalid rollout plan: wave 2: column 8: expected/),
  ]);
  // Without nodes, the rollout would finish at the next poll, possibly before the pause.
  await say('policy', 'freeze', 'Wait', '--for', '1h');
  const pushed = await push('1, 10%, all');
  expect(pushed.said[0]).toMatch(/Progress: opsbro packs rollout status$/);
  await say('rollout', 'pause');
  await say('policy', 'unfreeze');
  const edited = await say('rollout', 'edit', '--waves', '2, all', '--hold', '1h');
  expect([edited.complaints, edited.said[0]]).toEqual([
    [],
    expect.stringMatching(/^Revision \d+ of global is paused: 0 of 0 nodes/),
  ]);
  const aborted = await say('rollout', 'abort', '--reason', 'Enough');
  expect(aborted.said.slice(0, 2)).toEqual([
    expect.stringMatching(/is rolled back/),
    'aborted by root: Enough',
  ]);
  const [last] = JSON.parse((await say('rollout', 'status', '--json')).said.join(''));
  expect(last).toMatchObject({ state: 'undone', plan: { waves: ['2', 'all'], holdMs: 3_600_000 } });
  expect((await say('rollout', 'approve', 'it')).complaints.join()).toMatch(
    /expected a revision number/,
  );
  expect((await say('preview', folder)).code).toBe(0);
  expect((await say('rollout', 'resume')).complaints).toEqual([
    'No rollout is in progress for global.',
  ]);
});

test('any procedure can be called by its name, with its input as JSON', async () => {
  const list = await run('call', 'nodes.list', '{"query":"nowhere"}', '--data', data);
  expect([list.code, JSON.parse(list.said.join('')).total]).toEqual([0, 0]);
  const input = JSON.stringify({ note: 'called' });
  const token = await run('call', 'enrolment.create', input, '--data', data);
  expect([token.complaints, token.code]).toEqual([[], 0]);
  const tokens = await run('call', 'enrolment.tokens', '--data', data);
  expect(tokens.said.join('')).toContain('called');
});

test.each([
  [['call', 'nodes'], /^Expected a procedure such as nodes.list; got "nodes"/],
  [['call', 'nodes.list', '{query'], /^Expected JSON such as/],
  [['call', 'nodes.frob'], /No procedure found on path "nodes.frob"/],
  [['call', 'nodes.list', '{"pageSize":0}'], /^pageSize: /],
])('an invalid call reports an error: %j', async (words, complaint) => {
  const { code, complaints } = await run(...words, '--data', data);
  expect(code).toBe(1);
  expect(complaints.join()).toMatch(complaint);
});

test('the fleet is paused and resumed from the command line', async () => {
  const said = async (...words: string[]) =>
    JSON.stringify(await run('compliance', ...words, '--data', data));
  expect(await said('pause', 'bad push')).toMatch(/is paused by .+: bad push/);
  expect(await said('status')).toMatch(/0 of \d+ nodes? confirmed/);
  expect(await said('resume')).toContain('The fleet is not paused.');
  expect((await run('compliance', 'resume', '--data', data)).code).toBe(1);
});

test('a failed command prints a readable error and sets its exit code', async () => {
  expect(await run('users', 'unlock', 'nobody@example.org', '--data', data)).toMatchObject({
    code: 1,
    complaints: [expect.stringMatching(/^User nobody@example.org not found/)],
  });
  expect(await run('status', '--data', join(data, 'other'))).toMatchObject({
    code: 1,
    complaints: [expect.stringMatching(/^No server is running at .*; start it/)],
  });
  expect((await run('frob')).code).toBe(2);
  expect((await run('move', '--data', data)).complaints).toEqual([
    'Specify --to-postgres or --from-postgres.',
  ]);
  expect((await run('users')).code).toBe(2);
  expect((await run('join-token', 'create', '--uses', '0')).complaints).toEqual([
    expect.stringMatching(/from 1 to 99999\. See "opsbro server join-token create --help"\.$/),
  ]);
  expect((await run('join-token', 'create', '--expires', '10s')).complaints).toEqual([
    expect.stringContaining('of at least 5 min. See "opsbro server join-token create --help".'),
  ]);
  expect(await run('join-token', 'revoke', 'no such', '--data', data)).toMatchObject({
    code: 1,
    complaints: ['tokenId: Invalid string: must match pattern /^[a-z2-7]{8,32}$/.'],
  });
});
