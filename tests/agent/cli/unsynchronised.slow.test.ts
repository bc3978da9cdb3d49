import { afterAll, beforeAll, expect, test } from 'vitest';
import { AgentWithCli } from './agent-with-cli';
import { AgentZone } from './agent-zone';

let zone: AgentZone;
beforeAll(() => {
  zone = new AgentZone(new AgentWithCli());
  zone.built.check('fine', 'summary: Fine.\ncritical_if: "False"\n');
});
afterAll(() => zone.built.end());

async function evaluate(node: string, expression: string): Promise<string> {
  const { stdout, stderr } = await zone.run(node, 'evaluator', 'eval', expression);
  return stdout + stderr;
}

const KEYS = ['kv_list()', "kv_get('other', 1)", "is_missing(kv_get('other'))"];
const MEMBERS = ['gossip_count_nodes()', "gossip_have_event_type('a')", "gossip_get_zone('a')"];

async function expectUnknown(node: string, expressions: string[]): Promise<void> {
  for (const expression of expressions)
    expect(await evaluate(node, expression)).toContain('is not synchronised');
}

test('a single node knows its own data', async () => {
  await zone.add('a');
  await zone.run('a', 'kv-store', 'put', 'colour', 'blue');
  await expect.poll(() => evaluate('a', 'kv_list()')).toContain('blue');
  expect(await evaluate('a', 'gossip_count_nodes() == 1')).toContain('True');
});

test('new nodes wait for their seed, despite a write, a restart and each other', async () => {
  await zone.kill('a');
  await zone.add('b');
  await expectUnknown('b', [...KEYS, ...MEMBERS]);
  await zone.run('b', 'kv-store', 'put', 'size', 'large');
  await zone.kill('b');
  await zone.start('b');
  await zone.add('c');
  await expect.poll(() => evaluate('c', "kv_get('size')")).toContain('large');
  await expect.poll(() => evaluate('c', 'kv_list()')).toContain(`seed ${zone.address('a')}`);
  await expectUnknown('b', KEYS);
  await zone.start('a');
  for (const node of 'abc')
    await expect.poll(() => evaluate(node, 'kv_list()')).toMatch(/blue.*large/s);
});

test('after a restart, one synchronised peer is enough, and losing it changes nothing', async () => {
  for (const node of 'abc') await zone.kill(node);
  await zone.start('b');
  await expectUnknown('b', [...KEYS, ...MEMBERS]);
  expect(await evaluate('b', "kv_get('colour')")).toContain('blue');
  await zone.start('c');
  await expect
    .poll(() => evaluate('b', "gossip_count_nodes(state='alive') == len(kv_list())"))
    .toContain('True');
  await zone.kill('c');
  await expect
    .poll(() => evaluate('b', "gossip_count_nodes(state='alive') < len(kv_list())"))
    .toContain('True');
});
