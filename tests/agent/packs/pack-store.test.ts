import { afterEach, beforeEach, expect, test } from 'vitest';
import { PackStore, type Packs } from '@/agent/packs/pack-store';
import { FakeClock } from '../../support/fake-clock';
import { QuietLog } from '../../support/quiet-log';
import { PackBench } from './pack-bench';

const LOOK_MS = 5_000;

let bench: PackBench;
beforeEach(() => {
  bench = new PackBench();
  bench.pack('core/redis');
  bench.write('core/redis/parameters.yaml', 'port: { type: int, default: 6379, help: Where. }\n');
  bench.write('core/redis/collectors/redis.mjs', collector('One.'));
});
afterEach(() => bench[Symbol.dispose]());

const collector = (summary: string) => `export default {
  name: 'redis', summary: '${summary}', intervalMs: 10_000,
  shape: { node: { is: 'group', inner: {} } },
  async collect({ parameters }) { return { kind: 'data', data: parameters.whole('port') }; },
};`;

function store(isCoreBundled = false) {
  const clock = new FakeClock();
  const log = new QuietLog();
  const packs = new PackStore({
    clock,
    log,
    places: bench.places,
    validators: () => ({}),
    isCoreBundled,
  });
  let tell: (packs: Packs) => void = () => undefined;
  packs.watch((present) => tell(present));
  /** The packs that are active after the next scan. */
  const next = async () => {
    const told = new Promise<Packs>((resolve) => {
      tell = resolve;
    });
    await clock.advance(LOOK_MS);
    return told;
  };
  return { packs, clock, lines: log.lines, next };
}

const ready = ({ collectors: [first] }: Packs) => {
  if (first?.kind !== 'ready') throw new Error('expected a collector');
  return first;
};

test('a changed parameter applies after five seconds, with the same collector instance', async () => {
  const { packs, next } = store();
  const before = ready(await packs.open());
  expect(before.parameters.whole('port')).toBe(6379);
  bench.write('local/redis/parameters.yaml', 'port: 6380\n');

  const after = ready(await next());
  expect(after.parameters.whole('port')).toBe(6380);
  expect(after.collector).toBe(before.collector);
});

test('a changed collector is reloaded; a broken one keeps the previous version running', async () => {
  const { packs, lines, next } = store();
  await packs.open();
  bench.write('core/redis/collectors/redis.mjs', `${collector('The second.')}\n`);
  expect(ready(await next()).collector.summary).toBe('The second.');

  bench.write('core/redis/collectors/redis.mjs', 'export default {');
  const broken = ready(await next());
  expect(broken.collector.summary).toBe('The second.');
  expect(broken.fault).toContain('redis.mjs: ');
  expect(lines.filter(({ message }) => message === 'invalid pack')).toHaveLength(1);
});

test('bundled packs are scanned every five minutes, and the other levels every five seconds', async () => {
  const { packs, clock, lines, next } = store(true);
  await packs.open();
  await clock.advance(LOOK_MS);
  bench.write('core/redis/collectors/redis.mjs', collector('The second.'));
  await clock.advance(59 * LOOK_MS);
  expect(lines).toEqual([]);
  expect(ready(await next()).collector.summary).toBe('The second.');

  await expect.poll(() => clock.pendingTimers).toBe(1);
  bench.write('local/redis/parameters.yaml', 'port: 6380\n');
  expect(ready(await next()).parameters.whole('port')).toBe(6380);
});

test('nothing is read again while nothing changes', async () => {
  const { packs, clock, lines } = store();
  await packs.open();
  await clock.advance(10 * LOOK_MS);
  expect(lines).toEqual([]);
  expect(clock.pendingTimers).toBe(1);
});

test('a stopped store stops scanning, even during a read', async () => {
  const { packs, clock } = store();
  await packs.open();
  bench.write('local/redis/parameters.yaml', 'port: 6380\n');
  await clock.advance(LOOK_MS);
  packs.stop();
  await packs.reload();
  await clock.advance(10 * LOOK_MS);
  expect(clock.pendingTimers).toBe(0);
});

test('missing core packs are reported and the loaded ones stay active', async () => {
  const { packs, lines } = store();
  await packs.open();
  let told = 0;
  packs.watch(() => {
    told += 1;
  });
  bench.remove('core');
  await packs.reload();
  packs.stop();
  expect(told).toBe(0);
  expect(lines.at(-1)?.message).toContain('keeping the previous ones');
});

test('a wrong parameter type or name is reported as a collector error', async () => {
  const { parameters } = ready(await store().packs.open());
  expect(() => parameters.text('port')).toThrow(/port of the pack redis has type int, not string/);
  expect(() => parameters.whole('prot')).toThrow(/has no parameter prot\. Did you mean port\?/);
});

test('reloads and drafts reuse unchanged packs until a function changes', async () => {
  const { packs } = store();
  const [redis] = (await packs.open()).tree.packs;
  bench.pack('local/shop');
  expect((await packs.open()).tree.packs[0]).toBe(redis);
  expect(packs.draft('global', 'absent').tree.packs[0]).toBe(redis);
  bench.write(
    'local/shop/functions/one.mjs',
    "export default { name: 'one', summary: 'One.', returns: '1', parameters: [], run: () => 1 };",
  );
  expect((await packs.open()).tree.packs[0]).not.toBe(redis);
});

test('every reload reports an unchanged broken file', async () => {
  const { packs } = store();
  bench.write('local/redis/parameters.yaml', 'port: many\n');
  await packs.open();
  expect((await packs.open()).tree.faults).toHaveLength(1);
});
