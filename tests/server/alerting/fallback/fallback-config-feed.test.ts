import { setMaxListeners } from 'node:events';
import { expect, onTestFinished, test, vi } from 'vitest';
import { FallbackConfigCache } from '@/server/alerting/fallback/fallback-config-cache';
import { FallbackConfigFeed } from '@/server/alerting/fallback/fallback-config-feed';
import { createBus } from '@/server/platform/live/bus';
import { FakeClock } from '../../../support/fake-clock';

test.each([
  [1_000, 2],
  [300_000, 15],
  [30_000_000, 300],
])('after %i bytes to each of 100 nodes, a change arrives in %i s', async (bytes, seconds) => {
  const [clock, bus, stop] = [new FakeClock(), createBus(), new AbortController()];
  let edition = { config: { id: 0, channels: [] }, text: '' };
  const read = vi.spyOn(FallbackConfigCache.prototype, 'read').mockResolvedValue(() => edition);
  onTestFinished(() => {
    stop.abort();
    read.mockRestore();
  });
  setMaxListeners(0, stop.signal);
  const feed = new FallbackConfigFeed({ clock, bus });
  const received = [];
  Array.from({ length: 100 }, async (_, node) => {
    for await (const config of feed.follow(String(node), stop.signal)) received[node] = config.id;
  });
  async function change(config: number, waitMs: number) {
    edition = { config: { id: config, channels: [] }, text: String(config).repeat(bytes) };
    bus.publish({ kind: 'alerts', what: 'incident', id: '1' });
    await pass(waitMs);
  }
  async function pass(waitMs: number) {
    await new Promise(setImmediate);
    await clock.advance(waitMs);
    await new Promise(setImmediate);
  }

  await pass(0);
  await change(1, 2_000);
  await change(2, seconds * 1_000 - 1);
  expect(new Set(received)).toEqual(new Set([1]));
  await pass(1);
  expect(new Set(received)).toEqual(new Set([2]));
});
