import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { alertRoute } from '@/common/alerting/alert-route';
import { AppError } from '@/common/base/errors';
import { FallbackConfigCache } from '@/server/alerting/fallback/fallback-config-cache';
import { FallbackConfigFeed } from '@/server/alerting/fallback/fallback-config-feed';
import { saveRoute } from '@/server/alerting/route-store';
import { findFleetHealth } from '@/server/fleet/nodes/fleet-queries';
import { createBus } from '@/server/platform/live/bus';
import { FakeClock } from '../../../support/fake-clock';
import { QuietLog } from '../../../support/quiet-log';
import { startTestServer, type TestServer, viewer } from '../../../support/test-server';
import { addNodes } from './fleet';

const clock = new FakeClock(Date.now());
let server: TestServer;

beforeAll(async () => {
  server = await startTestServer({ clock });
  const well = Array.from({ length: 597 }, (_, at) => ({
    id: `a${at}`,
    hostname: `a${at}`,
    ageMs: 0,
  }));
  await addNodes(
    server,
    [
      ...well,
      { id: 'x', hostname: 'x', ageMs: 0 },
      { id: 'y', hostname: 'y', ageMs: 0, collectorsFailing: 2 },
      { id: 'z', hostname: 'z', ageMs: 3_600_000 },
    ],
    clock.wallMs(),
  );
  await server.database.query(`UPDATE "Node" SET "checkCounts" = '{1,0,0,0,0,3}' WHERE id = 'x'`);
});
afterAll(() => server[Symbol.asyncDispose]());

test('the overview of a large fleet counts all nodes and shows problems regardless of name order', async () => {
  const { nodes, attention, ...numbers } = await server.as(viewer).nodes.overview();
  expect(numbers).toMatchObject({
    leftOut: 400,
    collectorsFailing: 2,
    counts: { live: 599, stale: 1 },
  });
  expect(nodes.slice(197).map(({ id }) => id)).toEqual(['x', 'y', 'z']);
  expect(attention.flatMap(({ nodeId }) => nodeId || [])).toEqual(['z', 'y']);
});

test('nodes in maintenance do not displace nodes that need attention', async () => {
  const maintenance = { untilMs: Number.MAX_SAFE_INTEGER, by: 'Ada', reason: 'kernel' };
  const maintenanceOf = ({ id }) => (id === 'z' ? maintenance : null);
  const moment = { nowMs: clock.wallMs(), maintenanceOf };
  const { shownIds } = await findFleetHealth(server.database, moment);
  expect(shownIds.slice(0, 2)).toEqual(['x', 'y']);
});

test('nodes that connect in sequence share one read of the fallback configuration', async () => {
  const own = new FakeClock(Date.now());
  const { database } = server;
  const deps = { database, clock: own, log: new QuietLog(), sourceName: 'here' };
  const book = new FallbackConfigCache({ ...deps, bus: createBus(), seal: undefined as never });
  const first = (await book.read(own.nowMs()))('x');
  const later = [];
  for (let node = 0; node < 10; node++) {
    later.push(book.read(own.nowMs()).then((configOf) => configOf(`a${node}`)));
    await vi.waitFor(() => expect(own.pendingTimers).toBe(1));
    await own.advance(30);
  }
  const given = new Set(await Promise.all(later));
  expect(given.size).toBe(1);
  expect(given.has(first)).toBe(false);
});

test('fallback configuration subscribers share one listener, and a failed read is retried', async () => {
  const [own, bus, log] = [new FakeClock(Date.now()), createBus(), new QuietLog()];
  const database = { ...server.database };
  const deps = { database, bus, clock: own, log, sourceName: 'here', seal: undefined as never };
  const feed = new FallbackConfigFeed(deps);
  const stop = new AbortController();
  const [notifier, other] = [feed.follow('x', stop.signal), feed.follow('y', stop.signal)];
  const passing = async <Value>(wanted: Promise<Value>) => {
    const settled = vi.fn();
    void wanted.then(settled);
    await vi.waitUntil(() => own.advance(1_000).then(() => settled.mock.calls.length), 60_000);
    return wanted;
  };
  await passing(Promise.all([notifier.next(), other.next()]));
  expect(bus.listenerCount).toBe(1);

  const [told, untold] = [notifier.next(), other.next()];
  const steps = [{ afterMs: 0, channelIds: ['c'] }];
  await saveRoute(database, {
    id: 'r',
    route: alertRoute.parse({ name: 'all', matcher: {}, steps }),
  });
  await database.query(`UPDATE "Node" SET "mayRelay" = true WHERE id = 'x'`);
  vi.spyOn(database, 'query').mockRejectedValueOnce(new AppError('BUSY', 'not now'));
  bus.publish({ kind: 'alerts', what: 'tellers', id: '' });
  expect((await passing(told)).value).toMatchObject({ routes: [{ name: 'all' }] });
  expect(log.lines).toMatchObject([{ message: 'failed to read the fallback configuration' }]);

  stop.abort();
  expect([(await untold).done, (await notifier.next()).done]).toEqual([true, true]);
  expect(bus.listenerCount).toBe(0);
});
