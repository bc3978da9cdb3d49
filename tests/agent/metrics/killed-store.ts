import { argv, stdout } from 'node:process';
import { setImmediate } from 'node:timers/promises';
import { SampleStore } from '@/agent/metrics/sample-store';
import { systemClock } from '@/common/node/system-clock';
import { QuietLog } from '../../support/quiet-log';
import { gauge } from './gauge';

/**
 * A store for kill tests. Counts in three series, at ten simulated seconds per millisecond, and
 * prints what it stored. Arguments: directory, time of the first count in milliseconds, first
 * count.
 */
const [, , directory = '', startMs = '', first = ''] = argv;

const store = new SampleStore({
  clock: systemClock,
  log: new QuietLog(),
  directory,
  bytes: 64 * 2 ** 20,
});
const series = ['a', 'b', 'c'].map((name) => gauge(`count.${name}`));

async function countOn(): Promise<void> {
  for (let count = Number(first); ; count++) {
    const samples = series.map((each, place) => ({ series: each, value: count * (place + 1) }));
    store.take(Number(startMs) + count * 10_000, samples);
    await store.flush();
    stdout.write(`${count}\n`);
    // Compression, and output that did not fit in the pipe, need the event loop.
    await setImmediate();
  }
}

void countOn();
