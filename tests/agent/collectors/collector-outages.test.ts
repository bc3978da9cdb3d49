import { expect, test } from 'vitest';
import { CollectorMemory } from '@/agent/collectors/collector-memory';
import { CollectorOutages, type CollectorOutagesDeps } from '@/agent/collectors/collector-outages';

test.each([
  ['ok error error', ['denied']],
  ['ok missing-configuration missing-configuration', ['denied']],
  ['ok restart error error', ['denied']],
  ['ok error error restart', ['denied']],
  ['ok error error down', ['denied']],
  ['ok error error restart ok', ['']],
  ['ok error ok error', []],
  ['error error', []],
  ['down missing-configuration missing-configuration', []],
  ['ok error error not-eligible', []],
])('after the runs "%s", the outages are %j', (runs, problems) => {
  const memory = new CollectorMemory();
  let run = '';
  const status = () => ({
    state: { down: 'ok', restart: 'pending' }[run] ?? run,
    reason: 'denied',
    fix: '',
  });
  const runner = {
    has: () => true,
    hasCredentials: () => false,
    isStarved: () => false,
    status,
    report: status,
    tree: () => ({
      samples: [{ series: { path: 'redis.available' }, value: Number(run === 'ok') }],
    }),
  } as unknown as CollectorOutagesDeps['runner'];
  const open = () => new CollectorOutages({ clock: { nowMs: () => 0 }, memory, runner });
  let outages = open();
  for (run of runs.split(' ')) {
    if (run === 'restart') outages = open();
    else outages.note('redis');
  }
  expect(outages.list().map(({ problem }) => problem)).toEqual(problems);
});

// Each character is a run, 30 s after the previous one: S is starved. W is a problem, and s only
// attributes other results.
test.each([
  ['S......', 'ssss...'],
  ['SS......', 'sWsss...'],
  ['S.S.S.S.', 'ssssssss'],
  ['SSSSS.....', 'sWWWWWWW..'],
  ['SSSSS.SS..S....', 'sWWWWWWWWWWWWW.'],
  ['SS.SS.SS.....', 'sWssWWWWWWW..'],
  ['SSSSS....SS.', 'sWWWWWWW.sWs'],
])('the runs %s give %s', (runs, expected) => {
  let nowMs = 0;
  let isStarved = false;
  const runner = {
    has: () => true,
    isStarved: () => isStarved,
    status: () => ({ state: 'ok' }),
    tree: () => ({ samples: [] }),
  } as unknown as CollectorOutagesDeps['runner'];
  const clock = { nowMs: () => nowMs };
  const outages = new CollectorOutages({ clock, memory: new CollectorMemory(), runner });
  const found = [...runs].map((run) => {
    nowMs += 30_000;
    isStarved = run === 'S';
    outages.note('redis');
    if (outages.list().some(({ problem }) => problem)) return 'W';
    return outages.isStarved ? 's' : '.';
  });
  expect(found.join('')).toBe(expected);
});
