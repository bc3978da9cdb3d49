import { expect, test } from 'vitest';
import type { ForwardEnd, ForwardedSample } from '@/server/metrics/forwarding/forward-target';
import { Forwarder } from '@/server/metrics/forwarding/forwarder';
import { FakeClock } from '../../../support/fake-clock';
import { QuietLog } from '../../../support/quiet-log';
import { frameOf, SECOND_MS, START_MS } from '../storage/store-fixture';

/** A target with scripted responses. Samples are identified by their series. */
function forwarding(answers: ForwardEnd[], waitingMax?: number) {
  const clock = new FakeClock(START_MS);
  const log = new QuietLog();
  const taken: number[][] = [];
  const forwarder = new Forwarder({
    clock,
    log,
    ...(waitingMax !== undefined && { waitingMax }),
    nameSamples: async (frames) =>
      frames.flatMap(({ atMs, seriesIds, values }) =>
        [...seriesIds].map((id, index): ForwardedSample => {
          return { labels: {}, path: `${id}`, atMs, value: values[index] as number };
        }),
      ),
    target: {
      name: 'store.example:2003',
      async send(samples) {
        const end = answers.shift() ?? { is: 'taken' };
        if (end.is === 'taken') taken.push(samples.map(({ value }) => value));
        return end;
      },
      close: () => undefined,
    },
  });
  const take = (...values: number[]) =>
    forwarder.take(values.map((value) => frameOf(START_MS + value, { 1: value })));
  return { clock, log, forwarder, taken, take };
}

const later: ForwardEnd = { is: 'later', reason: 'connection refused' };

test('samples are batched and sent in order', async () => {
  const { clock, forwarder, taken, take } = forwarding([]);
  take(1, 2);
  take(3);
  await clock.advance(4 * SECOND_MS);
  expect(taken).toEqual([]);
  await clock.advance(1 * SECOND_MS);
  expect(taken).toEqual([[1, 2, 3]]);
  expect(forwarder.stats()).toEqual({ sent: 3, refused: 0, dropped: 0, waiting: 0 });
});

test('samples are buffered on temporary failure, and a lasting failure is reported', async () => {
  const { clock, log, forwarder, taken, take } = forwarding(Array.from({ length: 9 }, () => later));
  take(1);
  await clock.advance(60 * SECOND_MS);
  take(2);
  expect(forwarder.problem()).toBeUndefined();
  await clock.advance(90 * SECOND_MS);
  expect(forwarder.problem()).toMatch(
    /^store.example:2003 has accepted no samples for .*: connection refused$/,
  );
  await clock.advance(600 * SECOND_MS);
  expect(taken.flat()).toEqual([1, 2]);
  expect(forwarder.problem()).toBeUndefined();
  expect(
    log.lines.filter((line) => JSON.stringify(line).includes('forwarding failed, samples queued')),
  ).toHaveLength(1);
});

test('permanently rejected samples are counted, and forwarding continues', async () => {
  const { clock, forwarder, taken, take } = forwarding([{ is: 'refused', reason: 'out of order' }]);
  take(1, 2);
  await clock.advance(5 * SECOND_MS);
  take(3);
  await clock.advance(5 * SECOND_MS);
  expect(taken).toEqual([[3]]);
  expect(forwarder.stats()).toMatchObject({ sent: 1, refused: 2 });
});

test('a full buffer drops the oldest samples', async () => {
  const { clock, forwarder, taken, take } = forwarding([later], 3);
  take(1, 2);
  await clock.advance(5 * SECOND_MS);
  take(3, 4, 5);
  await clock.advance(60 * SECOND_MS);
  expect(taken.flat()).toEqual([3, 4, 5]);
  expect(forwarder.stats()).toMatchObject({ sent: 3, dropped: 2, waiting: 0 });
});
