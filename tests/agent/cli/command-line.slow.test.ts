import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, sep } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { COMMANDS, loadCommands } from '@/agent/cli/command-list';
import { startCommand } from '@/agent/cli/find-agent';
import { buildCommit } from '@/scripts/lib/build-commit.mjs';
import manifest from '../../../package.json' with { type: 'json' };
import { freePort } from '../api/http-port/port-rig';
import { AgentWithCli } from './agent-with-cli';

let built: AgentWithCli;
beforeAll(() => {
  built = new AgentWithCli().build();
  built.collector('fine', `return { kind: 'data', data: { value: 41.25, os: { name: 'x' } } };`);
  built.collector('bad', `throw new Error('cannot read /proc/bad');`);
});
afterAll(() => built.end());

test('every file below commands/ is a command of that path, and the other way round', async () => {
  const folder = join(import.meta.dirname, '../../../agent/cli/commands');
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .map((file) => file.replace(/\.ts$/, '').replaceAll(sep, ' '));
  expect(Object.keys(COMMANDS).sort()).toEqual(files.sort());
  for (const [path, load] of Object.entries(COMMANDS)) {
    expect((await load()).default.path).toBe(path);
    expect((await load()).default.summary).toMatch(/^[A-Z].*\.$/);
  }
  // This compiles the whole agent once.
}, 120_000);

test('runs without node_modules and prints its version', async () => {
  const { version, commit } = JSON.parse((await built.runProcess(['version', '--json'])).stdout);
  expect(version).toBe(manifest.version);
  // The build can be older than HEAD.
  expect(commit).toHaveLength(buildCommit('.').length);
  expect(existsSync(join(built.directory, 'node_modules'))).toBe(false);
  expect(await built.runProcess(['version'])).toEqual({
    code: 0,
    stdout: `${manifest.version}\n`,
    stderr: '',
  });
});

test('"agent join" retries an unreachable server and then fails', async () => {
  const file = join(built.directory, 'join-string');
  const server = `127.0.0.1:${await freePort()}`;
  writeFileSync(file, `ops1.aaaaaaaa.${'A'.repeat(43)}.${'A'.repeat(22)}@${server}`);
  const data = join(built.directory, 'joining');
  const { code, stderr } = await built.runProcess([
    'agent',
    'join',
    '--join-file',
    file,
    '--data',
    data,
  ]);
  expect(code).toBe(1);
  const retry = expect.stringContaining('Retrying enrolment.');
  const failure = expect.stringContaining(`opsbro: Cannot reach the server wss://${server}`);
  expect(stderr.trim().split('\n')).toEqual([retry, retry, retry, failure]);
});

test('an invalid data directory gives an error message', async () => {
  const data = mkdtempSync(join(tmpdir(), 'opsbro-cli-data-'));
  writeFileSync(join(data, 'log'), 'a file');
  expect(await built.run(['agent', 'start', '--data', data])).toMatchObject({
    code: 1,
    stderr: `opsbro: ${join(data, 'log')} is not a directory. Move it, or choose another data directory with --data.\n`,
  });
  rmSync(data, { recursive: true });
});

describe('help', () => {
  test('lists every command group with --all', async () => {
    const { code, stdout } = await built.runProcess(['help', '--all']);
    expect(code).toBe(0);
    for (const { path } of (await loadCommands()).filter(({ isHidden }) => !isHidden))
      expect(stdout).toContain(`\n  ${path.split(' ')[0]} `);
    expect(stdout).not.toContain('  server ');
  });

  test('a topic lists its commands', async () => {
    // This loads every command of the build.
    const { code, stdout } = await built.runProcess(['collectors']);
    expect(code).toBe(0);
    expect(stdout).toContain('collectors wait-ok NAME');
    expect(stdout).not.toContain('agent start');
  });

  test('a command explains its options', async () => {
    const { code, stdout } = await built.run(['agent', 'start', '--help']);
    expect(code).toBe(0);
    expect(stdout).toContain('--outbox-max-age');
    expect(stdout).toContain('--data');
  });
});

test('a topic lists its commands regardless of trailing options', async () => {
  const { code, stdout } = await built.run(['gossip', 'zone', '--data', built.data]);
  expect({ code, stdout }).toEqual({
    code: 0,
    stdout: expect.stringContaining('gossip zone list'),
  });
  expect(stdout).not.toContain('gossip members');
});

describe('usage errors exit with 2 and a suggestion', () => {
  test.each([
    [
      ['collectors', 'lsit'],
      'Unknown command "collectors lsit". Did you mean "opsbro collectors list"?',
    ],
    [['colectors'], 'Did you mean "opsbro collectors"?'],
    [['gossip', 'detect', '--timeout', '0'], '--timeout: expected 0.1 to 60 seconds.'],
    [
      ['gossip', 'members', '--state', 'ded'],
      '--state: expected one of alive, suspect, dead, left.',
    ],
    [['constructor'], 'Unknown command "constructor".'],
    [['collectors', 'list', '--jsno'], `Unknown option '--jsno'; did you mean --json?`],
    [['collectors', 'run'], `Missing required argument 'name'`],
    [['agent', 'print'], `Missing required argument 'what': expected one of id, public-key`],
    [['version', 'extra'], 'Too many arguments'],
    [
      ['agent', 'join', 'ops1.abc.def.ghi@h:1'],
      'A join string is a secret, and command lines are visible',
    ],
    [['join', 'ops1.abc.def.ghi@h:1'], 'pass it to "opsbro agent join"'],
    [['agent', 'print', 'colour'], 'what: expected one of id, public-key'],
    [
      ['collectors', 'wait-ok', 'x', '--timeout', 'soon'],
      '--timeout: expected a duration such as 10s',
    ],
    [['agent', 'info', '--data'], 'argument missing'],
  ])('%j', async (words, sentence) => {
    const { code, stdout, stderr } = await built.run(words);
    expect(code).toBe(2);
    expect(stdout).toBe('');
    expect(stderr).toContain(sentence);
    expect(stderr.trim().split('\n')).toHaveLength(1);
  });
});

describe('configuration', () => {
  test('an error exits with 78 and names the file, line, key and format', async () => {
    const file = join(built.directory, 'wrong.yaml');
    writeFileSync(file, 'name: web\ncollectors:\n  fine: { interval: 0 }\n');
    const { code, stderr } = await built.on('agent', 'start', '--config', file);
    expect(code).toBe(78);
    expect(stderr).toContain(
      `${file} line 3: collectors.fine.interval: expected a duration such as 10s`,
    );
    expect(existsSync(built.data)).toBe(false);
  });

  test('unencrypted network connections are rejected', async () => {
    const { code, stderr } = await built.on(
      'agent',
      'start',
      '--server',
      'ws://opsbro.example.org',
    );
    expect(code).toBe(78);
    expect(stderr).toContain('The flag --server: server: expected empty, or a server URL');
  });
});

describe('without an agent', () => {
  test.each([[['agent', 'info']], [['collectors', 'list']], [['agent', 'stop']]])(
    '%j fails and explains how to start one',
    async (words) => {
      const { code, stderr } = await built.on(...words);
      expect(code).toBe(1);
      expect(stderr).toBe(
        `opsbro: No agent is running for ${built.data}; start one with "opsbro agent start --data ${built.data}".\n`,
      );
    },
  );

  test('in a checkout the advice is npm start, unless a data directory was named', () => {
    const currentDirectory = mkdtempSync(join(built.directory, 'checkout-'));
    const environment = { opsbro: {}, noColor: true };
    expect(startCommand({ environment, currentDirectory })).toBe(
      'opsbro agent start --data /var/lib/opsbro',
    );
    for (const file of ['agent/main.ts', 'scripts/start.mjs']) {
      mkdirSync(join(currentDirectory, file, '..'));
      writeFileSync(join(currentDirectory, file), '');
    }
    expect(startCommand({ environment, currentDirectory })).toBe('npm start');
    expect(startCommand({ environment, currentDirectory, data: '/srv/a' })).toBe(
      'opsbro agent start --data /srv/a',
    );
  });

  test('OPSBRO_DATA sets the data directory, and the flag overrides it', async () => {
    const variables = { OPSBRO_DATA: '/tmp/of-the-variable' };
    expect((await built.runProcess(['agent', 'info'], variables)).stderr).toContain(
      '/tmp/of-the-variable',
    );
    const { stderr } = await built.run(['agent', 'info', '--data', '/tmp/of-the-flag'], variables);
    expect(stderr).toContain('/tmp/of-the-flag');
    expect(stderr).not.toContain('of-the-variable');
  });

  test('a collector runs in the command itself', async () => {
    const variables = { OPSBRO_PACKS: built.packs };
    const fine = await built.run(['collectors', 'run', 'fine', '--data', built.data], variables);
    expect(fine.code).toBe(0);
    expect(fine.stdout).toContain(
      'collector.fine.os.name = "x"\ncollector.fine.value = 41.25 percent\n',
    );

    const bad = await built.run(['collectors', 'run', 'bad', '--data', built.data], variables);
    expect(bad.code).toBe(1);
    expect(bad.stdout).toContain('▲ error');
    expect(bad.stdout).toContain('cannot read /proc/bad');

    const none = await built.run(['collectors', 'run', 'fien', '--data', built.data], variables);
    expect(none.code).toBe(1);
    expect(none.stderr).toContain('Collector fien not found. Did you mean fine?');
  });

  test('print creates only the key and gives stable output', async () => {
    const id = await built.on('agent', 'print', 'id');
    const key = await built.on('agent', 'print', 'public-key');
    expect(id.stdout).toMatch(/^[a-z2-7]{20,}\n$/);
    expect(Buffer.from(key.stdout.trim(), 'base64')).toHaveLength(32);
    expect(readdirSync(built.data)).toEqual(['identity']);
    expect(await built.on('agent', 'print', 'id')).toEqual(id);
  });

  test('printing an already known value creates nothing', async () => {
    const elsewhere = join(built.directory, 'untouched');
    const { stdout } = await built.run(['agent', 'print', 'data-directory', '--data', elsewhere]);
    expect(stdout).toBe(`${elsewhere}\n`);
    expect(existsSync(elsewhere)).toBe(false);
  });
});

describe('completion', () => {
  test('the bash script completes topics, commands and options', async () => {
    const { stdout } = await built.runProcess(['completion', 'bash']);
    const file = join(built.directory, 'completion.bash');
    writeFileSync(file, stdout);
    const complete = (...words: string[]) =>
      execFileSync('bash', [
        '-c',
        `source ${file}; COMP_WORDS=(opsbro ${words.map((word) => `'${word}'`).join(' ')}); COMP_CWORD=${words.length}; _opsbro; echo "\${COMPREPLY[*]}"`,
      ])
        .toString()
        .trim();

    expect(complete('col')).toBe('collectors');
    expect(complete('collectors', 's')).toBe('show state');
    expect(complete('agent', 'start', '--outbox')).toBe('--outbox-max-bytes --outbox-max-age');
    expect(complete('collectors', 'list', '--j')).toBe('--json');
  });

  test.each(['zsh', 'fish'])('a script exists for %s', async (shell) => {
    const { code, stdout } = await built.run(['completion', shell]);
    expect(code).toBe(0);
    expect(stdout).toContain('wait-ok');
  });
});
