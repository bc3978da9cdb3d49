import { expect, test } from 'vitest';
import { bench, fake, good, MINUTE, SECOND } from './runner-bench';

/** A collector that keeps a resource open under `wish.key`, if set. */
function keeper(wish: { key: string | undefined }) {
  const events: string[] = [];
  const packed = fake('keeper', async ({ keep }) => {
    const { key } = wish;
    if (key !== undefined) {
      await keep(key, async () => {
        events.push(`open ${key}`);
        return { close: () => events.push(`close ${key}`) };
      });
    }
    return good();
  });
  return { events, packed };
}

test('a collector resource is opened once and closed on shutdown', async () => {
  const { events, packed } = keeper({ key: 'a' });
  const { clock, runner } = bench([packed]);
  runner.start();
  await clock.advance(MINUTE);
  expect(events).toEqual(['open a']);
  runner.stop();
  expect(events).toEqual(['open a', 'close a']);
});

test('a resource is closed when its key changes or a run does not request it', async () => {
  const wish: { key: string | undefined } = { key: 'a' };
  const { events, packed } = keeper(wish);
  const { clock, runner } = bench([packed]);
  runner.start();
  await clock.advance(SECOND);
  wish.key = 'b';
  await clock.advance(10 * SECOND);
  wish.key = undefined;
  await clock.advance(10 * SECOND);
  expect(events).toEqual(['open a', 'close a', 'open b', 'close b']);
});

test('a resource is closed before a new collector version opens its own', async () => {
  const events: string[] = [];
  const version = (name: string) =>
    fake('keeper', async ({ keep }) => {
      await keep('port', async () => {
        events.push(`open ${name}`);
        return { close: () => events.push(`close ${name}`) };
      });
      return good();
    });
  const { clock, runner } = bench([version('old')]);
  runner.start();
  await clock.advance(SECOND);
  runner.use([version('new')]);
  await clock.advance(SECOND);
  runner.use([]);
  expect(events).toEqual(['open old', 'close old', 'open new', 'close new']);
});

test('a resource that opens after shutdown is closed immediately', async () => {
  const events: string[] = [];
  let open: () => void = () => undefined;
  const slow = fake('slow', async ({ keep }) => {
    await keep('port', async () => {
      await new Promise<void>((resolve) => {
        open = resolve;
      });
      return { close: () => events.push('close') };
    });
    return good();
  });
  const { clock, runner } = bench([slow]);
  runner.start();
  await clock.advance(SECOND);
  runner.stop();
  open();
  await clock.advance(0);
  expect(events).toEqual(['close']);
});
