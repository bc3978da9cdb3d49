import { expect, test } from 'vitest';
import { StatsdWindow } from '@/packs/statsd/statsd-window';

test.each([
  ['t:5|ms:7|ms:9|ms', 'timers.t.mean', 7],
  ['n:1|c|@0.5:3|c', 'counters.n.count', 5],
  ['load,host=a:4|g', 'gauges.load.host=a', 4],
  ['load:4|g|#host:a', 'gauges.load.host=a', 4],
])('%s sets %s to %d', (line, path, value) => {
  const window = new StatsdWindow({ percentiles: [], perSenderMax: 100, idleMs: 60_000 }, 0);
  expect(window.take(line, 'sender', 0)).toBeUndefined();
  const samples = Object.values(window.flush(1_000)).flat();
  expect(samples.find(({ series }) => series.path === `statsd.${path}`)?.value).toBe(value);
});
