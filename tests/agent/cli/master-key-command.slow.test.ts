import { randomBytes, randomInt } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { readKeyFile } from '@/agent/cluster/transport/key-file';
import { ZoneStore } from '@/agent/uplink/zone-store';
import type { RingKey } from '@/common/protocol/zone-config';
import { QuietLog } from '../../support/quiet-log';
import { AgentWithCli } from './agent-with-cli';

let built: AgentWithCli;
beforeAll(() => {
  built = new AgentWithCli().build();
  built.collector('fine', `return { kind: 'data', data: { value: 1 } };`);
});
afterAll(() => built.end());

const data = (name: string) => join(built.directory, name);
const on = (name: string, ...words: string[]) => built.run([...words, '--data', data(name)]);
const HOST = `127.${randomInt(1, 255)}.${randomInt(1, 255)}.${randomInt(1, 255)}`;
const EASY = ['--gossip-profile', 'local', '--gossip-listen', HOST];
const NAMES = ['one', 'two', 'three'];

/** Stores keys as an agent does when the server sends them. */
function isGiven(name: string, keys: RingKey[]): void {
  const book = new ZoneStore({
    ...{ dataDirectory: data(name), log: new QuietLog(), onChange() {} },
    self: () => ({ mayRelay: true, addresses: [] }),
  });
  book.take({ zone: 'lyon', zones: [], rings: [{ zone: 'lyon', keys }], peers: [] });
}

test('a zone with server-managed keys gets a master key that outlasts them and evicts a member', async () => {
  const key = (fill: number, state: RingKey['state']) => ({
    bytes: new Uint8Array(32).fill(fill),
    state,
  });
  for (const name of NAMES) {
    isGiven(name, [key(1, 'use')]);
    await built.startAt(data(name), '--name', name, ...EASY);
  }
  const { body } = await built.callAt(data('one'), 'GET', '/v1/cluster');
  for (const name of ['two', 'three'])
    await on(name, 'join', (body as { address: string }).address);
  const master = data('lyon.master.key');
  const made = await on('one', 'zone', 'key', 'master', '--master-key', master);
  expect(made).toMatchObject({ code: 0, stderr: '' });
  const told = /^ {2}opsbro (.*)$/m.exec(made.stdout)?.[1]?.split(' ') ?? [];
  for (const name of ['two', 'three']) expect((await on(name, ...told)).code).toBe(0);
  expect(readKeyFile(data('two'), 'lyon').entries).toMatchObject([key(1, 'use')]);

  const steps = [
    [key(1, 'use'), key(2, 'accept')],
    [key(1, 'accept'), key(2, 'use')],
    [key(2, 'use')],
  ];
  for (const keys of steps) {
    for (const name of NAMES) {
      isGiven(name, keys);
      await built.callAt(data(name), 'GET', '/agent/zones-keys/reload/lyon');
    }
  }
  const waited = ['gossip', 'wait-members', '--name', 'three', '--timeout', '20'];
  for (const name of ['one', 'two']) expect((await on(name, ...waited)).code).toBe(0);
  expect((await on('one', 'leave', 'three', '--master-key', master)).code).toBe(0);
  expect((await on('two', ...waited, '--state', 'left')).code).toBe(0);
}, 90_000);

test('setting a master key needs a zone key and exactly one valid key option', async () => {
  const file = ['--master-key', data('unmade.key')];
  const half = ['--public', randomBytes(32).toString('base64')];
  for (const [words, said] of [
    [file, 'has no key for that zone'],
    [[], 'Specify either'],
    [[...file, ...half], 'Specify either'],
    [['--public', 'c2hvcnQ='], 'public master key'],
  ] as const) {
    const { code, stderr } = await on('bare', 'zone', 'key', 'master', ...words);
    expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringContaining(said) });
  }
  expect(existsSync(data('unmade.key'))).toBe(false);
});

test('leave fails if the target lacks the master key and keeps gossiping', async () => {
  for (const name of ['four', 'five']) {
    isGiven(name, [{ bytes: new Uint8Array(32).fill(3), state: 'use' }]);
    await built.startAt(data(name), '--name', name, ...EASY);
  }
  const { body } = await built.callAt(data('four'), 'GET', '/v1/cluster');
  await on('five', 'join', (body as { address: string }).address);
  const master = ['--master-key', data('other.master.key')];
  await on('four', 'gossip', 'wait-members', '--name', 'five');
  await on('four', 'zone', 'key', 'master', ...master);
  const { code, stderr } = await on('four', 'leave', 'five', ...master);
  expect(stderr).toContain('five ignored the leave request');
  expect(code).toBe(2);
});
