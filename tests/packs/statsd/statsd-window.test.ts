import { expect, test } from 'vitest';
import { type StatsdFlush, StatsdWindow } from '@/packs/statsd/statsd-window';

const SECOND = 1_000;
const HOUR = 3_600 * SECOND;

function window(limits: { perSenderMax?: number; idleMs?: number } = {}) {
  const options = { perSenderMax: 1_000, idleMs: HOUR, percentiles: [90], ...limits };
  const opened = new StatsdWindow(options, 0);
  const send = (lines: string, { nowMs = 0, source = '127.0.0.1' } = {}) =>
    lines.split('\n').map((line) => opened.take(line, source, nowMs) ?? 'taken');
  return { send, flush: (nowMs: number) => byPath(opened.flush(nowMs)) };
}

function byPath(flush: StatsdFlush): Record<string, number> {
  const samples = Object.values(flush).flat();
  return Object.fromEntries(samples.map(({ series, value }) => [series.path, value]));
}

test('the documented example packet gives the same result as statsd', () => {
  const { send, flush } = window();
  send('gorets:1|c\nglork:320|ms\ngaugor:333|g\nuniques:765|s');
  expect(flush(10 * SECOND)).toMatchObject({
    'statsd.counters.gorets.count': 1,
    'statsd.counters.gorets.rate': 0.1,
    'statsd.timers.glork.count': 1,
    'statsd.timers.glork.upper_90': 320,
    'statsd.gauges.gaugor': 333,
    'statsd.sets.uniques': 1,
  });
});

test('a counter resets on each flush, and an idle one reports zero', () => {
  const { send, flush } = window();
  send('gorets:1|c\ngorets:4|c');
  expect(flush(10 * SECOND)['statsd.counters.gorets.count']).toBe(5);
  expect(flush(20 * SECOND)['statsd.counters.gorets.count']).toBe(0);
});

test('a counter sampled at one in ten is scaled by ten', () => {
  const { send, flush } = window();
  send('gorets:1|c|@0.1');
  expect(flush(10 * SECOND)['statsd.counters.gorets.count']).toBe(10);
});

test('a rate uses the actual elapsed time', () => {
  const { send, flush } = window();
  send('gorets:30|c');
  expect(flush(15 * SECOND)['statsd.counters.gorets.rate']).toBe(2);
});

test('a gauge keeps its value, and a signed value adjusts it', () => {
  const { send, flush } = window();
  send('gaugor:333|g');
  expect(flush(10 * SECOND)['statsd.gauges.gaugor']).toBe(333);
  expect(flush(20 * SECOND)['statsd.gauges.gaugor']).toBe(333);
  send('gaugor:-10|g\ngaugor:+4|g');
  expect(flush(30 * SECOND)['statsd.gauges.gaugor']).toBe(327);
});

test('a set counts different members between two flushes', () => {
  const { send, flush } = window();
  send('uniques:765|s\nuniques:766|s\nuniques:765|s\nuniques:10.0.0.1:80|s');
  expect(flush(10 * SECOND)['statsd.sets.uniques']).toBe(3);
  expect(flush(20 * SECOND)['statsd.sets.uniques']).toBe(0);
});

test('a timer matches the statsd percentile example', () => {
  const { send, flush } = window();
  send([450, 120, 553, 994, 334, 844, 675, 496].map((ms) => `glork:${ms}|ms`).join('\n'));
  const told = flush(10 * SECOND);
  const timer = (leaf: string) => told[`statsd.timers.glork.${leaf}`] ?? Number.NaN;
  expect(timer('count')).toBe(8);
  expect(timer('count_ps')).toBe(0.8);
  expect(timer('mean')).toBeCloseTo(558.25);
  expect(timer('std')).toBeCloseTo(260.5603, 3);
  expect(timer('lower')).toBe(120);
  expect(timer('upper')).toBe(994);
  // These two may be off by one percent.
  expect(Math.abs(timer('upper_90') / 844 - 1)).toBeLessThan(0.01);
  expect(Math.abs(timer('median') / 524.5 - 1)).toBeLessThan(0.01);
});

test('an idle timer reports no events and no timings', () => {
  const { send, flush } = window();
  send('glork:320|ms|@0.1');
  expect(flush(10 * SECOND)['statsd.timers.glork.count']).toBe(10);
  expect(flush(20 * SECOND)).toEqual({
    'statsd.timers.glork.count': 0,
    'statsd.timers.glork.count_ps': 0,
  });
});

test('one name may be a counter and a timer, and other tags are another series', () => {
  const { send, flush } = window();
  send('api:1|c|#env:prod\napi:2|c|#env:test\napi:3|c\napi:4|ms');
  expect(flush(10 * SECOND)).toMatchObject({
    'statsd.counters.api.env=prod.count': 1,
    'statsd.counters.api.env=test.count': 2,
    'statsd.counters.api.count': 3,
    'statsd.timers.api.mean': 4,
  });
});

test('a sender of many names fills only its own quota, which frees up after a day', () => {
  const { send, flush } = window({ perSenderMax: 2 });
  expect(send('a:1|g\nb:1|g\nc:1|g')).toEqual(['taken', 'taken', 'too_many_series']);
  expect(send('c:1|g', { source: '10.0.0.9' })).toEqual(['taken']);
  flush(2 * HOUR);
  expect(send('d:1|g', { nowMs: 2 * HOUR })).toEqual(['too_many_series']);
  flush(25 * HOUR);
  expect(send('d:1|g', { nowMs: 25 * HOUR })).toEqual(['taken']);
});

test('a long-idle series is not reported until it is sent again', () => {
  const { send, flush } = window({ idleMs: HOUR });
  send('gaugor:5|g');
  expect(flush(HOUR - 1)).toEqual({ 'statsd.gauges.gaugor': 5 });
  expect(flush(HOUR)).toEqual({});
  send('gaugor:+1|g', { nowMs: 2 * HOUR });
  expect(flush(2 * HOUR)).toEqual({ 'statsd.gauges.gaugor': 6 });
});

test('sets are limited to 50,000 members in total per flush', () => {
  const { send, flush } = window();
  for (let member = 0; member < 50_000; member++) send(`uniques:${member}|s`);
  expect(send('others:1|s\nuniques:1|s')).toEqual(['too_many_values', 'taken']);
  expect(flush(10 * SECOND)['statsd.sets.uniques']).toBe(50_000);
  expect(send('others:1|s')).toEqual(['taken']);
});
