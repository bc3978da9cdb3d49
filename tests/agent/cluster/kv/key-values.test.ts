import { appendFileSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { type KvMember, KvRig } from './kv-rig';

const SECOND = 1_000;
const DAY = 86_400 * SECOND;
/** Long enough for two agents to synchronise, whichever has to wait. */
const COMPARED = 60 * SECOND;

let rig: KvRig;
let [one, two, three]: KvMember[] = [];
beforeEach(() => {
  rig = new KvRig();
  [one, two, three] = ['one', 'two', 'three'].map((name) => rig.join(name));
});
afterEach(() => rig[Symbol.dispose]());

function all(): [KvMember, KvMember, KvMember] {
  if (one === undefined || two === undefined || three === undefined) throw new Error('nobody');
  return [one, two, three];
}

const standing = () => rig.members.map(({ values }) => values);

test('writes and deletions replicate promptly', async () => {
  const [first, second] = all();
  await rig.clock.advance(2 * SECOND);
  first.store.put('web/weight', '10');
  await rig.clock.advance(SECOND);
  expect(standing()).toEqual([1, 2, 3].map(() => ({ 'web/weight': '10' })));
  const found = second.store.get('web/weight');
  expect(found).toMatchObject({
    writer: first.view.metadata.id,
    writerName: 'one',
    expiresMs: null,
  });
  second.store.delete('web/weight');
  await rig.clock.advance(SECOND);
  expect(standing()).toEqual([{}, {}, {}]);
});

test('a write reaches nearly all of fifty agents immediately, and the rest soon after', async () => {
  for (let number = 0; number < 47; number++) rig.join(`more-${number}`);
  await rig.clock.advance(2 * SECOND);
  all()[0].store.put('a', '1');
  await rig.clock.advance(SECOND);
  const count = () => rig.members.filter(({ values }) => 'a' in values).length;
  expect(count()).toBeGreaterThan(40);
  await rig.clock.advance(COMPARED);
  expect(count()).toBe(50);
});

test('both sides of a partition accept writes, and the last write wins', async () => {
  const [first, second, third] = all();
  first.store.put('both', 'before');
  await rig.clock.advance(2 * SECOND);
  rig.connects = (from, to) => (from === third) === (to === third);
  third.store.put('both', 'alone');
  third.store.put('mine', 'c');
  await rig.clock.advance(SECOND);
  second.store.put('both', 'later');
  first.store.put('ours', 'ab');
  await rig.clock.advance(COMPARED);
  expect(third.values).toEqual({ both: 'alone', mine: 'c' });
  expect(first.values).toEqual({ both: 'later', ours: 'ab' });
  rig.connects = () => true;
  await rig.clock.advance(COMPARED);
  const agreed = { both: 'later', mine: 'c', ours: 'ab' };
  expect(standing()).toEqual([agreed, agreed, agreed]);
  const before = rig.letters.length;
  await rig.clock.advance(COMPARED);
  expect(rig.letters.length - before).toBeLessThanOrEqual(3 * 3);
});

describe('an agent that is killed', () => {
  test('recovers all entries except a torn line', async () => {
    const [first] = all();
    for (const each of rig.members.slice(1)) each.kill();
    first.store.put('a', '1');
    first.store.put('b', '2');
    first.kill();
    const folder = join(first.directory, 'kv');
    const [name = ''] = readdirSync(folder);
    appendFileSync(join(folder, name), readFileSync(join(folder, name)).subarray(0, 100));
    first.restart();
    expect(first.values).toEqual({ a: '1', b: '2' });
    first.store.put('c', '3');
    first.kill();
    first.restart();
    expect(first.values).toEqual({ a: '1', b: '2', c: '3' });
  });

  test('does not resurrect keys deleted while it was offline', async () => {
    const [first, , third] = all();
    first.store.put('gone', 'x');
    first.store.put('short', 'y', { ttlMs: 60 * SECOND });
    await rig.clock.advance(SECOND);
    third.kill();
    first.store.delete('gone');
    rig.clock.jumpWall(5 * DAY);
    third.restart();
    expect(third.values).toEqual({ gone: 'x' });
    await rig.clock.advance(COMPARED);
    expect(standing()).toEqual([{}, {}, {}]);
  });
});

test('a value expires everywhere without a trace', async () => {
  const [first] = all();
  first.store.put('lock', 'one', { ttlMs: 10 * SECOND });
  await rig.clock.advance(SECOND);
  expect(all()[2].store.get('lock')?.expiresMs).toBe(rig.clock.wallMs() + 9 * SECOND);
  await rig.clock.advance(10 * SECOND);
  expect(standing()).toEqual([{}, {}, {}]);
  expect(first.keyValues.status()).toMatchObject({ keys: 0 });
  first.store.put('lock', 'again', { ttlMs: 60 * SECOND });
  first.store.delete('lock');
  await rig.clock.advance(3 * COMPARED);
  expect(rig.members.map((member) => member.known)).toEqual([[], [], []]);
});

test('tombstones of persistent values are kept for a month', async () => {
  const [first] = all();
  first.store.put('deleted', 'x');
  first.store.delete('deleted');
  first.store.put('ended', 'x');
  first.store.put('ended', 'y', { ttlMs: SECOND });
  first.store.put('ended', 'z', { ttlMs: SECOND });
  rig.clock.jumpWall(29 * DAY);
  await rig.clock.advance(COMPARED);
  const known = ['deleted', 'ended'];
  expect(rig.members.map((member) => member.known)).toEqual([known, known, known]);
  expect(first.keyValues.status().sizeBytes).toBe(0);
  rig.clock.jumpWall(2 * DAY);
  await rig.clock.advance(COMPARED);
  expect(rig.members.map((member) => member.known)).toEqual([[], [], []]);
});

describe('a clock', () => {
  test('that is behind loses nothing that is written after reading', async () => {
    const [first, second] = all();
    first.store.put('a', 'first');
    await rig.clock.advance(SECOND);
    second.skewMs = -3_600 * SECOND;
    second.store.put('a', 'second');
    await rig.clock.advance(SECOND);
    expect(standing()).toEqual([1, 2, 3].map(() => ({ a: 'second' })));
  });

  test.each(['running', 'started anew'])(
    "that went back loses no overwrite of the node's own value (%s)",
    async (how) => {
      const [first, second] = all();
      second.store.put('a', 'first');
      await rig.clock.advance(COMPARED);
      if (how !== 'running') second.kill();
      second.skewMs = -3_600 * SECOND;
      if (how !== 'running') second.restart();
      second.store.put('a', 'second');
      await rig.clock.advance(COMPARED);
      expect(standing()).toEqual([1, 2, 3].map(() => ({ a: 'second' })));
      first.store.put('a', 'third');
      second.skewMs = 0;
      await rig.clock.advance(COMPARED);
      expect(standing()).toEqual([1, 2, 3].map(() => ({ a: 'third' })));
    },
  );

  test('that is slightly behind does not delay deletions', async () => {
    const [first, second] = all();
    first.store.put('a', 'x');
    await rig.clock.advance(2 * SECOND);
    second.skewMs = -5 * SECOND;
    first.store.delete('a');
    await rig.clock.advance(SECOND);
    expect(second.values).toEqual({});
  });

  test('that is ahead for a moment loses no value that others still have', async () => {
    const [first, , third] = all();
    first.store.put('over', 'x');
    first.store.put('over', 'y', { ttlMs: 3_600 * SECOND });
    first.store.put('new', 'z', { ttlMs: 3_600 * SECOND });
    await rig.clock.advance(SECOND);
    third.skewMs = 2 * 3_600 * SECOND;
    await rig.clock.advance(COMPARED);
    expect(third.values).toEqual({});
    third.skewMs = 0;
    await rig.clock.advance(11 * COMPARED);
    expect(third.values).toEqual({ over: 'y', new: 'z' });
  });

  test('that is ahead has its writes rejected, and superseded once it is corrected', async () => {
    const [first, , third] = all();
    third.skewMs = 365 * DAY;
    third.store.put('a', 'from the future');
    await rig.clock.advance(COMPARED);
    expect(first.values).toEqual({});
    expect(first.keyValues.status().refused.early).toBeGreaterThan(0);
    third.skewMs = 0;
    first.store.put('a', 'today');
    await rig.clock.advance(COMPARED);
    expect(standing()).toEqual([1, 2, 3].map(() => ({ a: 'today' })));
    third.store.put('a', 'later');
    await rig.clock.advance(SECOND);
    expect(standing()).toEqual([1, 2, 3].map(() => ({ a: 'later' })));
  });
});

test('an agent can restrict writers and does not refetch rejected entries', async () => {
  const [first, second] = all();
  const careful = rig.join('careful', [first.view.metadata.id]);
  first.store.put('a', 'trusted');
  second.store.put('b', 'not trusted');
  careful.store.put('c', 'its own');
  await rig.clock.advance(COMPARED);
  expect(careful.values).toEqual({ a: 'trusted', c: 'its own' });
  expect(second.values).toEqual({ a: 'trusted', b: 'not trusted', c: 'its own' });
  expect(careful.keyValues.status().refused.strange).toBeGreaterThan(0);
  const before = rig.letters.length;
  await rig.clock.advance(10 * COMPARED);
  const asked = rig.letters.slice(before).filter(({ from }) => from === 'careful');
  expect(new Set(asked.map(({ ask }) => ask))).toEqual(new Set(['compare']));
  expect(careful.values).toEqual({ a: 'trusted', c: 'its own' });
});

test('a member that left the zone receives nothing', async () => {
  const [first] = all();
  const stranger = rig.join('stranger');
  stranger.isUp = false;
  const ask = () =>
    first.answers.get('kv')?.({ id: stranger.view.metadata.id }, { ask: 'give', keys: ['a'] });
  first.store.put('a', '1');
  expect(ask()).toBeUndefined();
  stranger.isUp = true;
  expect(ask()).toHaveLength(1);
});

test('permanently rejected entries do not block later ones', async () => {
  const [first, second, third] = all();
  third.kill();
  second.keyValues.stop();
  rig.connects = (from) => from === first;
  second.store.put('z', 'good');
  const honest = second.answers.get('kv');
  const nonsense = Array.from({ length: 250 }, (_, at) => [`a${at}`, `${'0'.repeat(13)}-x`]);
  second.answers.set('kv', (from, body) => {
    const answer = honest?.(from, body);
    const { ask, keys = [] } = body as { ask: string; keys?: readonly string[] };
    if (ask === 'give') return keys.map((key) => (key === 'z' ? [answer].flat(2)[0] : 'nonsense'));
    const { versions, ...rest } = answer as { versions: readonly unknown[] };
    return ask === 'compare' ? { ...rest, versions: [...nonsense, ...versions] } : answer;
  });
  await rig.clock.advance(10 * COMPARED);
  expect(first.values).toEqual({ z: 'good' });
});
