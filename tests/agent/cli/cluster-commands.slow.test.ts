import { randomInt } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { AgentWithCli } from './agent-with-cli';
import { type Ended, exitOf } from './built-agent';

/** Three local agents: `one` and `two` start immediately, `three` on demand. */
let built: AgentWithCli;
const data = (name: string) => join(built.directory, name);
const on = (name: string, ...words: string[]): Promise<Ended> =>
  built.run([...words, '--data', data(name)]);
const json = async (name: string, ...words: string[]) =>
  JSON.parse((await on(name, ...words, '--json')).stdout);

/** A random loopback address, so that agents of other tests do not discover it. */
const HOST = `127.${randomInt(1, 255)}.${randomInt(1, 255)}.${randomInt(1, 255)}`;
const EASY = ['--gossip-profile', 'local', '--gossip-listen', HOST];
async function start(name: string, ...words: string[]) {
  return built.startAt(data(name), '--name', name, ...EASY, ...words);
}
const addressOf = async (name: string) => {
  const { body } = await built.callAt(data(name), 'GET', '/v1/cluster');
  return (body as { address: string }).address;
};

let first: Awaited<ReturnType<typeof start>>;
beforeAll(async () => {
  built = new AgentWithCli().build();
  built.collector('fine', `return { kind: 'data', data: { value: 41.25 } };`);
  first = await start('one', '--groups', 'web,prod');
  await start('two', '--groups', 'db', '--gossip-seeds', await addressOf('one'));
});
afterAll(() => built.end());

describe('waiting', () => {
  test('returns and lists the members once they are present', async () => {
    const waited = await on('one', 'gossip', 'wait-members', '--count', '2', '--timeout', '20');
    expect(waited).toMatchObject({ code: 0, stderr: '' });
    expect(waited.stdout).toMatch(/● alive: one, two|two, one/);
    const group = await json('one', 'gossip', 'wait-members', '--group', 'db', '--timeout', '20s');
    expect(group).toMatchObject([{ card: { name: 'two', groups: ['db'] } }]);
    expect((await on('two', 'gossip', 'wait-members', '--display-name', 'one')).code).toBe(0);
  });

  test('exits with 2 and the member count on timeout', async () => {
    const waited = await on('one', 'gossip', 'wait-members', '--count', '3', '--timeout', '0.3');
    expect(waited).toMatchObject({ code: 2, stdout: '' });
    expect(waited.stderr).toBe(
      'opsbro: Timed out after 300 ms waiting for 3 alive members: found 2.\n',
    );
    const dead = await on('one', 'gossip', 'wait-members', '--state', 'dead', '--timeout', '0');
    expect(dead.code).toBe(2);
  });
});

describe('the list of members', () => {
  test('has one row per member and marks the local one, under both command names', async () => {
    for (const words of [['gossip', 'members'], ['members']]) {
      const { code, stdout } = await built.runProcess([...words, '--data', data('one')]);
      expect(code).toBe(0);
      expect(stdout).toMatch(/^one \(here\) +● alive .* prod, web /m);
      expect(stdout).toMatch(/^two +● alive .* db /m);
      expect(stdout).toContain('● 2 alive  zone default, unencrypted\n');
      expect(stdout).not.toContain('\u001b');
    }
  });

  test('supports --detail and --json', async () => {
    const { stdout } = await on('one', 'gossip', 'members', '--detail', '--group', 'db');
    expect(stdout).toMatch(/^two {2}● alive\n {2}id +[a-z2-7]{26}$/m);
    expect(stdout).not.toContain('one (here)');
    expect(stdout).toContain('1 not shown; ● 2 alive');
    const members = await json('one', 'members');
    expect(members.map((each: { card: { name: string } }) => each.card.name)).toEqual([
      'one',
      'two',
    ]);
  });

  test('has a history', async () => {
    expect((await on('one', 'gossip', 'history')).stdout).toMatch(/two +\+ joined/);
    const history = await json('one', 'gossip', 'history');
    expect(history).toContainEqual(expect.objectContaining({ name: 'two', change: 'joined' }));
  });
});

describe('ping and join', () => {
  test('ping exits with 0 for a reachable member, otherwise 2', async () => {
    expect(await on('one', 'gossip', 'ping', 'two')).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^two is ● alive, responded in \d/),
    });
    expect(await on('one', 'gossip', 'ping', 'nobody')).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('Member nobody not found'),
    });
  });

  test('join exits with 0 for a reachable member, otherwise 2', async () => {
    const seed = await addressOf('one');
    expect(await on('two', 'gossip', 'join', seed)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(`Joining ${seed}: OK`),
    });
    expect(await on('two', 'join', '127.0.0.1:9')).toMatchObject({
      code: 2,
      stdout: expect.stringContaining('Joining 127.0.0.1:9: FAILED, '),
    });
  });
});

test('a seed is added to the file, and joined at once', async () => {
  const seed = await addressOf('one');
  const added = await on('two', 'agent', 'parameters', 'add', 'seeds', seed);
  expect(added.stdout).toContain(`added ${seed} to gossip.seeds.`);
  expect(added.stdout).toContain(`Joining ${seed}: OK`);
  expect(readFileSync(join(data('two'), 'agent.yaml'), 'utf8')).toContain(seed);
  expect((await on('two', 'agent', 'parameters', 'remove', 'seeds', seed)).code).toBe(0);
});

test('agent info shows the cluster status', async () => {
  expect((await on('one', 'agent', 'info')).stdout).toMatch(
    /^cluster +zone default at [\d.]+:\d+, unencrypted {2}● 2 alive$/m,
  );
});

describe('events', () => {
  test('are sent by one agent and awaited by another', async () => {
    const waiting = on('two', 'gossip', 'events', 'wait', 'deploy', '--timeout', '20');
    expect((await on('one', 'gossip', 'events', 'add', 'deploy', '--payload', 'v7')).code).toBe(0);
    const { code, stdout } = await waiting;
    expect({ code, stdout }).toEqual({
      code: 0,
      stdout: expect.stringMatching(/^deploy from one at .* UTC: v7\n$/),
    });
  });

  test('waiting for an unsent event exits with 2, and an invalid event is rejected', async () => {
    expect(await on('two', 'gossip', 'events', 'wait', 'never', '--timeout', '0.2')).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('Timed out after 200 ms waiting for event never.'),
    });
    expect(
      (await on('two', 'gossip', 'events', 'wait', 'deploy', '--new', '--timeout', '0')).code,
    ).toBe(2);
    expect((await on('one', 'gossip', 'events', 'add', 'two words')).code).toBe(2);
  });

  test('expressions count members and see events', async () => {
    expect((await on('one', 'evaluator', 'eval', 'gossip_count_nodes()')).stdout).toContain('2');
    expect((await on('one', 'evaluator', 'eval', "gossip_get_zone('two')")).stdout).toContain(
      'default',
    );
    const seen = await on('two', 'evaluator', 'eval', "gossip_have_event_type('deploy')");
    expect(seen.stdout).toContain('True');
  });
});

describe('keys and zones', () => {
  test('keygen prints a new 32-byte key each time', async () => {
    const { stdout: one } = await built.run(['keygen']);
    const { stdout: other } = await built.run(['keygen']);
    expect(Buffer.from(one.trim(), 'base64')).toHaveLength(32);
    expect(one).not.toBe(other);
  });

  test('a key is created, overwritten only on request, and imported elsewhere', async () => {
    const offline = data('away');
    const words = ['gossip', 'zone', 'key', 'generate', '--zone', 'paris', '--data', offline];
    const made = await built.run(words);
    expect(made).toMatchObject({ code: 0 });
    const file = join(offline, 'gossip/paris.key');
    expect(made.stdout).toContain(`${file}: generated a key for zone paris.`);
    expect(statSync(file).mode & 0o777).toBe(0o600);
    const key = readFileSync(file, 'utf8');
    for (const line of key.split('\n').filter((each) => each.startsWith('use '))) {
      expect(made.stdout).not.toContain(line.slice(4));
    }
    expect(await built.run(words)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('already exists. Use --erase'),
    });
    expect(readFileSync(file, 'utf8')).toBe(key);

    const imported = await built.run([
      'zone',
      'key',
      'import',
      '--zone',
      'paris',
      '--key-file',
      file,
      '--data',
      data('there'),
    ]);
    expect(imported.code).toBe(0);
    expect(readFileSync(join(data('there'), 'gossip/paris.key'), 'utf8')).toBe(key);
    const master = join(built.directory, 'paris.master.key');
    const erased = await built.run([...words, '--erase', '--master-key', master]);
    expect(erased.code).toBe(0);
    expect(readFileSync(master, 'utf8')).toContain('PRIVATE KEY');
    const said = /^master .*/m.exec(readFileSync(file, 'utf8'))?.[0];
    expect(said).toBeDefined();
    // The zone key changes but the master key stays, whether or not it is passed again.
    for (const again of [[], ['--master-key', master]]) {
      expect((await built.run([...words, '--erase', ...again])).code).toBe(0);
      expect(readFileSync(file, 'utf8')).toContain(said);
    }
  });

  test('an invalid key is rejected with the expected format', async () => {
    const file = join(built.directory, 'bad.key');
    writeFileSync(file, 'c2hvcnQ=\n');
    const words = ['gossip', 'zone', 'key', 'import', '--zone', 'rome', '--key-file', file];
    const { code, stderr } = await built.run([...words, '--data', data('away')]);
    expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringContaining('32 bytes') });
    expect(existsSync(join(data('away'), 'gossip/rome.key'))).toBe(false);
  });

  test('a corrupt key file is replaced with --erase', async () => {
    const file = join(data('away'), 'gossip/oslo.key');
    const key = (await built.run(['keygen'])).stdout.trim();
    mkdirSync(dirname(file), { recursive: true });
    for (const words of [['generate'], ['import', '--key', key]]) {
      writeFileSync(file, 'use cut\n', { mode: 0o600 });
      const erased = await on('away', 'zone', 'key', ...words, '--zone', 'oslo', '--erase');
      expect(erased.code).toBe(0);
      expect(readFileSync(file, 'utf8')).toMatch(/^use \S{44}$/m);
    }
  });

  test('changing to a zone without its key prints a warning', async () => {
    const generate = ['gossip', 'zone', 'key', 'generate', '--zone', 'default'];
    expect((await built.run([...generate, '--data', data('open')])).code).toBe(0);
    const child = await start('open', '--gossip-listen', '0.0.0.0');
    const { code, stdout } = await on('open', 'zone', 'change', 'paris');
    expect(code).toBe(0);
    expect(stdout).toMatch(/cannot gossip: Gossip on .* requires a key for zone paris/);
    child.kill('SIGTERM');
    await exitOf(child);
  });

  test('a zone change updates the file and the running agent', async () => {
    const child = await start('three');
    expect((await on('three', 'zone', 'change', 'Big Paris')).code).toBe(2);
    const { code, stdout } = await on('three', 'zone', 'change', 'paris');
    expect({ code, stdout }).toEqual({
      code: 0,
      stdout: expect.stringContaining('Applied to the running agent.'),
    });
    expect(readFileSync(join(data('three'), 'agent.yaml'), 'utf8')).toBe('zone: paris\n');
    await built.gossipSettled(data('three'));
    await vi.waitUntil(
      async () => (await json('three', 'gossip', 'zone', 'list'))[0]?.members === 1,
      {
        timeout: 15_000,
      },
    );
    expect((await on('three', 'gossip', 'zone', 'list')).stdout).toMatch(
      /^paris +local +○ none +1$/m,
    );
    child.kill('SIGTERM');
    expect(await exitOf(child)).toBe(0);
  });
});

describe('departures', () => {
  test('a killed agent is marked dead with evidence and restarts as the same member', async () => {
    const id = (await json('one', 'gossip', 'members'))[0].card.id;
    const before = (await json('two', 'gossip', 'members', '--state', 'alive')).length;
    expect(before).toBe(2);
    first.kill('SIGKILL');
    await exitOf(first);
    const waited = await on(
      'two',
      'gossip',
      'wait-members',
      '--name',
      id,
      '--state',
      'dead',
      '--timeout',
      '30',
    );
    expect(waited.code).toBe(0);
    const { stdout } = await on('two', 'gossip', 'members');
    expect(stdout).toMatch(/^one +▲ dead .*two (could not reach it|got connection refused)/m);
    first = await start('one', '--groups', 'web,prod', '--gossip-seeds', await addressOf('two'));
    expect(
      (await on('two', 'gossip', 'wait-members', '--name', 'one', '--timeout', '30')).code,
    ).toBe(0);
    expect((await json('two', 'gossip', 'members')).length).toBe(2);
    expect((await on('two', 'gossip', 'history')).stdout).toMatch(/one +● returned/);
  });

  test('leave requires the master key only for another member', async () => {
    await on('one', 'gossip', 'wait-members', '--name', 'two');
    const refused = await on('one', 'gossip', 'leave', 'two');
    expect(refused).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('--master-key FILE'),
    });
    const left = await on('one', 'leave');
    expect(left).toMatchObject({ code: 0, stdout: 'one has left the zone default.\n' });
    expect(
      (await on('two', 'gossip', 'wait-members', '--state', 'left', '--timeout', '20')).code,
    ).toBe(0);
    const { code, stderr } = await on('one', 'gossip', 'members');
    expect({ code, stderr }).toEqual({
      code: 2,
      stderr: expect.stringContaining('has left its cluster'),
    });
  });
});

test('all commands exit with 1 without an agent', async () => {
  for (const words of [['members'], ['gossip', 'ping', 'x'], ['gossip', 'wait-members']]) {
    expect((await on('nowhere', ...words)).code).toBe(1);
  }
});

describe("the original's paths", () => {
  const get = async (path: string) => (await built.callAt(data('two'), 'GET', path)).body;

  test('respond in the original format', async () => {
    const members = (await get('/agent/members')) as Record<string, Record<string, unknown>>;
    const two = Object.values(members).find((node) => node.display_name === 'two');
    expect(two).toMatchObject({
      zone: 'default',
      is_proxy: expect.any(Boolean),
      groups: ['db'],
      state: 'alive',
    });
    expect(two?.addr).toBe(HOST);
    expect(await get('/agent/members/history')).toContainEqual(
      expect.objectContaining({
        entries: expect.arrayContaining([
          expect.objectContaining({
            type: 'node-state-change',
            old_state: 'unknown',
            state: 'alive',
          }),
        ]),
      }),
    );
    expect(await get('/agent/query/guess/two')).toMatchObject({ display_name: 'two' });
    expect(await get('/agent/ping/two')).toEqual({ state: 'alive' });
    expect(await get('/agent/ping/nobody')).toMatchObject({ error: expect.any(String) });
    expect(await get('/agent/zones')).toMatchObject({ default: { is_our_zone: true } });
    expect(await get('/agent/event/deploy')).toMatchObject({ payload: { type: 'deploy' } });
    expect(await get('/agent/event/never')).toBeNull();
    expect(await get('/agent/join/127.0.0.1:9')).toBe(false);
    const { body } = await built.callAt(data('two'), 'POST', '/agent/event', 'event_type=sync');
    expect(body).toBe(true);
  });

  test('push-pull returns the member list and merges nothing', async () => {
    const forged = { uuid: 'forged', name: 'forged', state: 'alive', zone: 'default' };
    const msg = encodeURIComponent(JSON.stringify({ type: 'push-pull-msg', nodes: { forged } }));
    const pulled = await get(`/agent/push-pull?msg=${msg}`);
    const nodes = await get('/agent/members');
    const event = (await get('/agent/event/deploy')) as { eventid: string };
    expect(pulled).toMatchObject({
      type: 'push-pull-msg',
      nodes,
      events: { [event.eventid]: event },
    });
    expect(JSON.stringify([pulled, nodes])).not.toContain('forged');
  });

  test('that would allow impersonation are rejected with a reason', async () => {
    const expelled = await built.callAt(data('two'), 'GET', '/agent/leave/one');
    expect(expelled.status).toBe(403);
  });
});
