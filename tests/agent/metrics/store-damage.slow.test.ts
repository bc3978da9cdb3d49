import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { seededRandom } from '@/common/base/random';
import { upTo } from '../../support/up-to';
import { gauge } from './gauge';
import { HOUR_MS, START_MS, StoreRig } from './store-rig';

const SEED = 20_261_223;
const ROUNDS = 3;

let rig: StoreRig;
beforeEach(() => {
  rig = new StoreRig();
});
afterEach(() => rig.end());

const filesOf = (kind: string) =>
  readdirSync(join(rig.directory, 'fine'))
    .filter((name) => name.endsWith(kind))
    .map((name) => join(rig.directory, 'fine', name));

/** Runs the program until it prints `last`, then kills it mid-operation. */
async function countAndKill(program: string, first: number, last: number): Promise<number> {
  const words = [program, rig.directory, String(START_MS), String(first)];
  const child = spawn(process.execPath, words, { stdio: ['ignore', 'pipe', 'inherit'] });
  const exited = once(child, 'exit');
  let told = first - 1;
  for await (const line of createInterface(child.stdout)) {
    told = Number(line);
    if (told >= last) child.kill('SIGKILL');
  }
  await exited;
  return told;
}

test(`stored samples survive repeated kills (seed ${SEED})`, async () => {
  await rig.store.stop();
  const program = join(rig.directory, 'killed-store.mjs');
  await build({
    entryPoints: [fileURLToPath(new URL('./killed-store.ts', import.meta.url))],
    outfile: program,
    bundle: true,
    platform: 'node',
    format: 'esm',
    logLevel: 'silent',
  });
  const random = seededRandom(SEED);
  let told = -1;
  for (const _ of upTo(ROUNDS)) {
    told = await countAndKill(program, told + 1, told + 300 + Math.floor(random.next() * 400));
  }
  rig.clock.jumpWall(told * 10_000);
  await rig.reopen();
  await rig.collect([gauge('other')], { durationMs: 2 * HOUR_MS, stepMs: HOUR_MS });
  await rig.reopen();
  for (const [place, name] of ['a', 'b', 'c'].entries()) {
    const counted = (await rig.read(`count.${name}`)).map(([time, value]) => [
      (time - START_MS) / 10_000,
      value / (place + 1),
    ]);
    // The oldest may be over a day old; the killed process may have stored one more than it
    // printed.
    const first = counted[0]?.[0] ?? 0;
    expect(counted.length).toBeGreaterThan(1_000);
    expect(counted.slice(0, told - first + 1)).toEqual(
      upTo(told - first + 1).map((number) => [first + number - 1, first + number - 1]),
    );
    const hours = await rig.hours(`count.${name}`);
    expect(hours.length).toBe(Math.floor((counted.at(-1)?.[0] ?? 0) / 360) + 1);
    expect(hours.slice(0, -1).map(({ count }) => count)).toEqual(hours.slice(1).map(() => 360));
  }
});

test('a truncated or corrupt file loses only its own samples and is reported', async () => {
  const load = gauge('load.load1');
  await rig.collect([load], { durationMs: 3 * HOUR_MS + 600_000 });
  await rig.store.stop();
  const [first = '', second = ''] = filesOf('.chunks');
  truncateSync(first, statSync(first).size - 1);
  const bytes = readFileSync(second);
  bytes.writeUInt8(bytes.readUInt8(20) ^ 4, 20);
  writeFileSync(second, bytes);
  const [journal = ''] = filesOf('.journal');
  truncateSync(journal, statSync(journal).size - 5);
  await rig.reopen();
  await rig.collect([load], { durationMs: 60_000 });
  const times = (await rig.read('load.load1')).map(([time]) => (time - START_MS) / 10_000);
  const kept = upTo(426).map((number) => 719 + number);
  expect(times).toEqual(kept.filter((tick) => tick !== 1_139));
  expect(await rig.hours('load.load1')).toHaveLength(3);
  const said = rig.log.lines.filter(({ level }) => level === 'warn').map(({ message }) => message);
  expect(new Set(said)).toEqual(
    new Set(['removing a damaged sample file', 'skipping damaged samples']),
  );
});

test('a truncated series file causes no ID reuse', async () => {
  await rig.collect(
    upTo(5).map((number) => gauge(`early.n${number}`)),
    { durationMs: 10_000 },
  );
  await rig.store.stop();
  const path = join(rig.directory, 'series');
  truncateSync(path, statSync(path).size - 3);
  await rig.reopen();
  expect(rig.store.status().series).toBe(4);
});
