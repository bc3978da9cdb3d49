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
  const open = () => new CollectorOutages({ memory, runner });
  let outages = open();
  for (run of runs.split(' ')) {
    if (run === 'restart') outages = open();
    else outages.note('redis');
  }
  expect(outages.list().map(({ problem }) => problem)).toEqual(problems);
});
