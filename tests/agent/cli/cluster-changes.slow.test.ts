import { randomInt } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createLocalClient } from '@/agent/api/local/local-client';
import { socketPath } from '@/agent/api/local/socket-path';
import { AgentWithCli } from './agent-with-cli';
import { exitOf } from './built-agent';

/** `watcher` runs throughout; each test starts the agents that it observes. */
let built: AgentWithCli;
beforeAll(async () => {
  built = new AgentWithCli().build();
  built.collector('fine', `return { kind: 'data', data: { value: 1 } };`);
  built.check('full', 'summary: Full\nif_group: shop\ncritical_if: "True"\ninterval: 1s');
  built.definition('roles', 'shop', 'summary: The shop\ngroup: shop\nhealthy_if: "True"');
  await start('watcher');
});
afterAll(() => built.end());

const HOST = `127.${randomInt(1, 255)}.${randomInt(1, 255)}.${randomInt(1, 255)}`;
const EASY = ['--gossip-profile', 'local', '--gossip-listen', HOST];
const data = (name: string) => join(built.directory, name);
const client = (name: string) => createLocalClient(socketPath(data(name)));
const start = (name: string, ...words: string[]) =>
  built.startAt(data(name), '--name', name, ...EASY, ...words);

/** A member's changes as seen by the watcher, oldest first. */
async function changesOf(name: string): Promise<string[]> {
  const history = await client('watcher').memberHistory();
  return history.filter((line) => line.name === name).map(({ change }) => change);
}

async function stateOf(name: string) {
  return (await client('watcher').members()).find(({ metadata }) => metadata.name === name)?.state;
}

async function startWatched(name: string, ...words: string[]) {
  const { address } = await client('watcher').cluster();
  const child = await start(name, '--gossip-seeds', address, ...words);
  await expect.poll(() => stateOf(name)).toBe('alive');
  return child;
}

test('after "agent stop" or SIGTERM, peers see an agent as dead, not left', async () => {
  await startWatched('stopped');
  const signalled = await startWatched('signalled');
  expect((await built.run(['agent', 'stop', '--data', data('stopped')])).code).toBe(0);
  signalled.kill('SIGTERM');
  expect(await exitOf(signalled)).toBe(0);
  for (const name of ['stopped', 'signalled']) {
    await expect.poll(() => stateOf(name)).toMatch(/dead|left/);
    expect((await changesOf(name)).slice(-2)).toEqual(['suspected', 'died']);
  }
});

test("peers learn an agent's roles and check status", async () => {
  await startWatched('seller', '--groups', 'shop');
  await expect
    .poll(async () => (await client('watcher').member('seller')).metadata)
    .toMatchObject({ roles: ['test.shop'], checks: { critical: 1, ok: 0 } });
});

describe('keys without a server', () => {
  const on = (name: string, ...words: string[]) => built.run([...words, '--data', data(name)]);
  const step = async (name: string, ...words: string[]) =>
    expect(await on(name, 'zone', 'key', ...words)).toMatchObject({ code: 0, stderr: '' });
  const newKey = async (name: string) => {
    writeFileSync(data(name), (await built.run(['keygen'])).stdout, { mode: 0o600 });
    return data(name);
  };

  test('accept, use and retire rotate the key without interruption and exclude the old key', async () => {
    const [former, next] = await Promise.all([newKey('former.key'), newKey('next.key')]);
    const names = ['east', 'west', 'late'];
    for (const name of names) await step(name, 'import', '--key-file', former);
    await Promise.all(names.map((name) => start(name)));
    const { address } = await client('east').cluster();
    expect(await client('west').joinMembers(address)).toMatchObject({ joined: true });
    for (const words of [['accept', '--key-file', next], ['use'], ['retire']]) {
      for (const name of ['east', 'west']) {
        await step(name, ...words);
        await expect
          .poll(() => client('east').pingMember('west'))
          .toMatchObject({ answered: true });
      }
    }
    expect(await client('late').joinMembers(address)).toMatchObject({ joined: false });
    await step('late', 'import', '--key-file', next, '--erase');
    await built.gossipSettled(data('late'));
    expect(await client('late').joinMembers(address)).toMatchObject({ joined: true });
  });

  test('zones and their keys are listed without an agent too', async () => {
    await step('off', 'generate', '--zone', 'paris');
    const file = join(data('off'), 'zones', 'default.yaml');
    mkdirSync(join(file, '..'));
    writeFileSync(file, 'name: default\nsub-zones: [paris]\n');
    const { code, stdout } = await on('off', 'zone', 'list');
    expect(code).toBe(0);
    expect(stdout).toMatch(/^default +local +○ none *\n {2}paris +descendant +● has key *$/m);
    expect(stdout).toContain('The agent is not running');
    writeFileSync(file, 'name: Big Paris\n');
    expect(await on('off', 'zone', 'list')).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(`${file}: expected a zone name`),
    });
    const told = join(data('off'), 'gossip', 'zones.json');
    writeFileSync(told, '{"zone":3}');
    expect(await on('off', 'zone', 'list')).toMatchObject({
      code: 2,
      stderr: `opsbro: ${told} cannot be read: it is corrupt. Remove it; the server will resend the zones.\n`,
    });
  });
});

describe("the original's paths", () => {
  test('/agent/join joins the cluster', async () => {
    await start('joiner');
    const { address } = await client('watcher').cluster();
    expect((await built.callAt(data('joiner'), 'GET', `/agent/join/${address}`)).body).toBe(true);
    await expect.poll(() => stateOf('joiner')).toBe('alive');
  });

  test("/agent/leave with the node's own ID leaves the cluster and keeps the agent running", async () => {
    await startWatched('leaver');
    const { id } = await client('leaver').cluster();
    const answer = await built.callAt(data('leaver'), 'GET', `/agent/leave/${id}`);
    expect(answer).toEqual({ status: 200, body: null });
    expect(await client('leaver').cluster()).toMatchObject({ state: 'left' });
    await expect.poll(() => stateOf('leaver')).toBe('left');
    expect(await changesOf('leaver')).not.toContain('died');
  });

  test('/agent/zone accepts a plain or JSON zone name and rejects invalid ones', async () => {
    await startWatched('mover');
    const put = async (body: string) =>
      (await built.callAt(data('mover'), 'PUT', '/agent/zone', body)).body;
    expect(await put('Big Paris')).toEqual({
      success: false,
      text: 'Invalid zone name Big Paris.',
    });
    expect(await client('mover').cluster()).toMatchObject({ zone: 'default' });
    for (const [body, zone] of [
      ['paris\n', 'paris'],
      ['"lyon"', 'lyon'],
    ] as const) {
      expect(await put(body)).toEqual({
        success: true,
        text: expect.stringContaining(`in zone ${zone} until`),
      });
      expect(await client('mover').cluster()).toMatchObject({ state: 'on', zone });
    }
    await expect.poll(() => stateOf('mover')).toBe('left');
  });

  test('/agent/detect lists other responding agents without joining them', async () => {
    await start('seeker');
    const detect = (seconds: string) =>
      built.callAt(data('seeker'), 'GET', `/agent/detect?timeout=${seconds}`);
    await expect.poll(() => client('watcher').cluster()).toMatchObject({ isRelay: true });
    const { address } = await client('watcher').cluster();
    const port = Number(address.split(':')[1]);
    const { body } = await detect('2');
    // Agents of other tests on this machine may answer as well.
    expect(body).toContainEqual({
      name: 'watcher',
      zone: 'default',
      addr: HOST,
      port,
      is_proxy: true,
    });
    expect(body).not.toContainEqual(expect.objectContaining({ name: 'seeker' }));
    expect(await client('seeker').members()).toHaveLength(1);
    for (const seconds of ['0', '61', 'soon']) expect((await detect(seconds)).status).toBe(400);
  });
});
