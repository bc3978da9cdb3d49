import { once } from 'node:events';
import { describe, expect, test } from 'vitest';
import type { Log } from '@/common/base/log';
import { startSealer } from '@/server/metrics/storage/sealer';
import { FakeClock } from '../../../support/fake-clock';
import { quietLog } from '../../../support/test-database';
import { HOUR_MS, MINUTE_MS, START_MS } from './store-fixture';

type Work = 'seal' | 'checkpoint';

/** A stub store that models only when work starts, how long it takes and whether it fails. */
function workplace() {
  const clock = new FakeClock(START_MS);
  const done: { what: Work; minute: number }[] = [];
  const errors: string[] = [];
  const state = { journalBytes: 0, fails: undefined as Work | undefined, hold: undefined as Hold };
  const claim = { isHeld: true };
  const work = (what: Work) => async () => {
    done.push({ what, minute: clock.nowMs() / MINUTE_MS });
    await state.hold;
    if (state.fails === what) throw new Error('the database is full');
  };
  const log: Log = { ...quietLog, error: (message) => errors.push(message) };
  const store = {
    seal: work('seal'),
    checkpoint: work('checkpoint'),
    stats: () => ({ journalBytes: state.journalBytes, openBytes: 0 }),
  };
  const minutesOf = (what: Work) =>
    done.filter((entry) => entry.what === what).map(({ minute }) => minute);
  return { clock, errors, state, store, log, claim, minutesOf };
}

type Hold = Promise<void> | undefined;

describe('the sealer', () => {
  test('seals every minute and compacts the journal every ten', async () => {
    const { clock, store, log, claim, minutesOf } = workplace();
    startSealer({ store, clock, log, claim });
    await clock.advance(HOUR_MS + 5 * MINUTE_MS);
    expect(minutesOf('seal')).toEqual(Array.from({ length: 65 }, (_, index) => index + 1));
    expect(minutesOf('checkpoint')).toEqual([10, 20, 30, 40, 50, 60]);
  });

  test('compacts a long journal immediately', async () => {
    const { clock, store, log, claim, state, minutesOf } = workplace();
    startSealer({ store, clock, log, claim });
    state.journalBytes = 100_000_000;
    await clock.advance(MINUTE_MS);
    expect(minutesOf('checkpoint')).toEqual([1]);
  });

  test('does not rewrite a large snapshot every minute', async () => {
    const { clock, store, log, claim, state, minutesOf } = workplace();
    startSealer({ store, clock, log, claim });
    state.journalBytes = 100_000_000;
    await clock.advance(5 * MINUTE_MS);
    expect(minutesOf('checkpoint')).toEqual([1]);
    state.journalBytes = 201_000_000;
    await clock.advance(MINUTE_MS);
    expect(minutesOf('checkpoint')).toEqual([1, 6]);
  });

  test('logs what fails and tries it again the next minute', async () => {
    const { clock, store, log, claim, state, errors, minutesOf } = workplace();
    startSealer({ store, clock, log, claim });
    state.fails = 'checkpoint';
    await clock.advance(11 * MINUTE_MS);
    expect(errors).toEqual(['checkpoint of samples failed', 'checkpoint of samples failed']);
    state.fails = undefined;
    await clock.advance(5 * MINUTE_MS);
    expect(minutesOf('checkpoint')).toEqual([10, 11, 12]);
  });

  test('never runs two rounds at once', async () => {
    const { clock, store, log, claim, state, minutesOf } = workplace();
    startSealer({ store, clock, log, claim });
    let release = () => {};
    state.hold = new Promise<void>((resolve) => {
      release = resolve;
    });
    await clock.advance(10 * MINUTE_MS);
    expect(minutesOf('seal')).toEqual([1]);
    release();
    state.hold = undefined;
    await clock.advance(0);
    await clock.advance(MINUTE_MS);
    expect(minutesOf('seal')).toHaveLength(2);
  });

  test('leaves all work to the server that holds the claim', async () => {
    const { clock, store, log, claim, minutesOf } = workplace();
    claim.isHeld = false;
    const sealer = startSealer({ store, clock, log, claim });
    await clock.advance(2 * MINUTE_MS);
    expect(minutesOf('seal')).toEqual([]);
    claim.isHeld = true;
    await clock.advance(MINUTE_MS);
    expect(minutesOf('seal')).toEqual([3]);
    claim.isHeld = false;
    await sealer.stop();
    expect(minutesOf('checkpoint')).toEqual([]);
  });

  test('aborts running work on stop and leaves a long journal uncompacted', async () => {
    const { clock, store, log, claim, state, errors, minutesOf } = workplace();
    const seal = async (signal?: AbortSignal) => {
      await once(signal ?? new EventTarget(), 'abort');
      signal?.throwIfAborted();
    };
    const sealer = startSealer({ store: { ...store, seal }, clock, log, claim });
    state.journalBytes = 100_000_000;
    await clock.advance(MINUTE_MS);
    await sealer.stop();
    expect([...minutesOf('checkpoint'), ...minutesOf('expire'), ...errors]).toEqual([]);
  });

  test('leaves a short journal and no timer when it stops', async () => {
    const { clock, store, log, claim, minutesOf } = workplace();
    const sealer = startSealer({ store, clock, log, claim });
    await sealer.stop();
    expect(minutesOf('checkpoint')).toEqual([0]);
    expect(clock.pendingTimers).toBe(0);
  });
});
