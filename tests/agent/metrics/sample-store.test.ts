import { afterEach, expect, test } from 'vitest';
import { rollUp } from '@/common/metrics/series/roll-up';
import { SmallDisk } from '../../lab/tmpfs';
import { upTo } from '../../support/up-to';
import { gauge } from './gauge';
import { HOUR_MS, START_MS, StoreRig } from './store-rig';

const YEAR_MS = 365 * 24 * HOUR_MS;
const LOAD = gauge('load.load1');
const DISK = gauge('disk.used');

let rig: StoreRig;
afterEach(() => rig.end());

/** Some values are neither integers nor short decimals. */
const wild = (wallMs: number, place: number) =>
  wallMs % 70_000 === 0 ? Math.sqrt(wallMs) * (place + 1) : (wallMs / 1_000) % 97;

test('samples and hourly rollups survive restarts', async () => {
  rig = new StoreRig();
  await rig.collect([LOAD, DISK], { durationMs: 1.4 * HOUR_MS }, wild);
  await rig.reopen();
  await rig.collect([LOAD, DISK], { durationMs: 1.7 * HOUR_MS }, wild);
  const times = upTo(1_116).map((tick) => START_MS + (tick - 1) * 10_000);
  for (const [place, path] of ['load.load1', 'disk.used'].entries()) {
    expect(await rig.read(path)).toEqual(times.map((time) => [time, wild(time, place)]));
    await rig.reopen();
    expect(await rig.hours(path)).toEqual(
      [0, 1, 2].map((hour) => {
        const first = START_MS + hour * HOUR_MS;
        const own = times.filter((time) => time >= first && time < first + HOUR_MS);
        const rolled = rollUp(Float64Array.from(own, (time) => wild(time, place)));
        return { hour: first / HOUR_MS, ...rolled };
      }),
    );
  }
  expect(await rig.read('disk.used', START_MS + 60_000, START_MS + 80_000)).toHaveLength(2);
});

test('an hour that was compressed in parts is rolled up as a whole', async () => {
  rig = new StoreRig();
  await rig.collect([LOAD], { durationMs: HOUR_MS });
  await rig.collect([LOAD], { durationMs: 10_000 });
  await rig.reopen();
  // Submitted an hour late, as an hourly script may do.
  const late = { series: LOAD, value: 9_999_999_999, atMs: START_MS + 5_000 };
  rig.store.take(rig.clock.wallMs(), [late]);
  await rig.store.flush();
  rig.clock.freeze(HOUR_MS);
  await rig.collect([LOAD], { durationMs: 10_000 });
  await rig.reopen();
  const [first] = await rig.hours('load.load1');
  expect(first).toMatchObject({ count: 361, max: 9_999_999_999, min: START_MS / 1_000 });
});

test('raw samples are kept for a day, and hourly rollups for longer', async () => {
  rig = new StoreRig();
  await rig.collect([LOAD], { durationMs: 30 * HOUR_MS, stepMs: 60_000 });
  await rig.reopen();
  const [[firstMs] = [0]] = await rig.read('load.load1');
  expect((rig.clock.wallMs() - firstMs) / HOUR_MS).toBeGreaterThanOrEqual(24);
  expect((rig.clock.wallMs() - firstMs) / HOUR_MS).toBeLessThanOrEqual(27);
  expect(await rig.hours('load.load1')).toHaveLength(29);
});

test('a temporary clock error of years loses no data', async () => {
  rig = new StoreRig();
  await rig.collect([LOAD], { durationMs: 2 * HOUR_MS });
  for (const jumpMs of [3 * YEAR_MS, -3 * YEAR_MS, -20 * YEAR_MS, 20 * YEAR_MS]) {
    rig.clock.jumpWall(jumpMs);
    await rig.collect([LOAD], { durationMs: 60_000 });
    await rig.reopen();
  }
  const there = await rig.read('load.load1', START_MS, START_MS + 3 * HOUR_MS);
  expect(there.filter(([time]) => time < START_MS + 2 * HOUR_MS)).toHaveLength(720);
  expect(await rig.read('load.load1')).toHaveLength(720 + 4 * 6);
});

test('the store stays within its size limit by evicting the oldest data', async () => {
  const bytes = 120_000;
  rig = new StoreRig({ bytes });
  const series = upTo(30).map((number) => gauge(`noise.n${number}`));
  for (const _ of upTo(12)) {
    await rig.collect(series, { durationMs: HOUR_MS, stepMs: 60_000 }, () => Math.random());
    await rig.reopen();
    expect(rig.store.status().bytes).toBeLessThanOrEqual(bytes);
  }
  const times = (await rig.read('noise.n1')).map(([time]) => time);
  expect(times.length).toBeGreaterThan(60);
  expect(times.length).toBeLessThan(12 * 60);
  expect(times.at(-1)).toBe(rig.clock.wallMs() - 60_000);
  await rig.reopen();
  expect((await rig.hours('noise.n1')).length).toBeGreaterThan(times.length / 60);
});

test('excess series are rejected and counted until others go stale', async () => {
  rig = new StoreRig({ seriesMax: 10 });
  const series = upTo(12).map((number) => gauge(`many.n${number}`));
  await rig.collect(series, { durationMs: 60_000 });
  expect(rig.store.status()).toMatchObject({ series: 10, refusedSeries: 2 });
  await rig.collect(series.slice(2), { durationMs: 2 * HOUR_MS, stepMs: 60_000 });
  expect(rig.store.series().map(({ series: { path } }) => path)).toContain('many.n12');
  await rig.reopen();
  expect(rig.store.status().series).toBe(10);
  expect(await rig.read('many.n12')).not.toEqual([]);
  // IDs are never reused: data under the old ID belongs to another series.
  expect(await rig.read('many.n12')).toEqual(
    (await rig.read('many.n3')).slice(-(await rig.read('many.n12')).length),
  );
});

test('the oldest series keeps its history across a restart despite churn', async () => {
  rig = new StoreRig({ seriesMax: 10 });
  for (const hour of upTo(12)) {
    await rig.collect([LOAD, gauge(`job.n${hour}`)], { durationMs: HOUR_MS, stepMs: HOUR_MS / 2 });
  }
  await rig.reopen();
  expect(await rig.read('load.load1')).toHaveLength(24);
});

/** Mounting the small disk requires root. */
const canMount = process.platform === 'linux' && process.getuid?.() === 0;

test.skipIf(!canMount)(
  'a full disk is reported, and a short outage loses nothing',
  { tags: ['root'] },
  async () => {
    const folder = new StoreRig();
    const disk = new SmallDisk(folder.directory, 4 * 2 ** 20);
    rig = new StoreRig({ directory: disk.mountPoint });
    try {
      await rig.collect([LOAD], { durationMs: 600_000 });
      disk.fill();
      // Cross an hour boundary so that compression also runs.
      await rig.collect([LOAD], { durationMs: HOUR_MS });
      expect(rig.store.status().fault).toContain('ENOSPC');
      disk.free();
      await rig.collect([LOAD], { durationMs: 600_000 });
      expect(rig.store.status()).toMatchObject({ fault: null, lostSamples: 0 });
      await rig.reopen();
      expect(await rig.read('load.load1')).toHaveLength(480);
      expect(await rig.hours('load.load1')).toMatchObject([{ count: 360 }]);
      const said = rig.log.lines.filter(({ level }) => level === 'error');
      expect(said.map(({ message }) => message)).toEqual(['failed to store samples']);
    } finally {
      await rig.store.stop();
      disk.unmount();
      await folder.end();
    }
  },
);
