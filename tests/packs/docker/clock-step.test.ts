import { expect, test } from 'vitest';
import { followClockStep } from '@/packs/docker/clock-step';
import { afterResult, assessHealth } from '@/packs/docker/container-health';
import { EventFeed } from '@/packs/docker/event-feed';

const NOW_MS = Date.UTC(2026, 0, 1);
const STEPS_MS = [-300_000, -7_200_000, -86_400_000];

test.each(STEPS_MS)("Podman's events arrive once after a step of %i ms", async (stepMs) => {
  const log: { Action: string; atMs: number }[] = [];
  const api = {
    podmanVersion: '5.4.2',
    async *lines(sinceMs: number) {
      for (const { Action, atMs } of log.filter((event) => event.atMs >= sinceMs)) {
        const Actor = { ID: 'a'.repeat(64), Attributes: {} };
        yield Buffer.from(`${JSON.stringify({ Action, Actor, timeNano: atMs * 1e6 })}\n`);
      }
    },
    open: async (path: string) => api.lines(1_000 * Number(/since=(\d+)/.exec(path)?.[1])),
  };
  const feed = new EventFeed();
  let eventsMs = NOW_MS - 60_000;
  async function poll(wallMs: number, ...actions: string[]) {
    log.push(...actions.map((Action, at) => ({ Action, atMs: wallMs - 2_000 + 1_000 * at })));
    const batch = await feed.take(api, { sinceMs: eventsMs, wallMs }, new AbortController().signal);
    eventsMs = batch.untilMs;
    return batch.events.map(({ action }) => action);
  }
  expect(await poll(NOW_MS, 'create', 'start')).toEqual(['create', 'start']);
  expect(await poll(NOW_MS + stepMs)).toEqual([]);
  expect(await poll(NOW_MS + stepMs + 30_000, 'died')).toEqual(['died']);
  expect(await poll(NOW_MS + stepMs + 60_000)).toEqual([]);
  expect(await poll(NOW_MS + 30_000, 'restart')).toEqual(['restart']);
});

test.each(STEPS_MS)(
  'a step of %i ms neither delays a recovery nor counts as a restart',
  (stepMs) => {
    const result = (status: string, atMs: number, startedMs: number) => ({
      status,
      atMs,
      startedMs,
    });
    const startedMs = NOW_MS - 20_000;
    const repaired = { atMs: NOW_MS - 30_000, starts: 0 };
    const failure = afterResult(repaired, result('unhealthy', NOW_MS, startedMs));
    followClockStep({ sinceMs: 0, records: {}, healthFailures: { web: failure } }, stepMs);
    const wallMs = NOW_MS + stepMs;
    expect(afterResult(failure, result('unhealthy', wallMs + 1_000, startedMs)).starts).toBe(1);
    expect(afterResult(failure, result('healthy', wallMs + 1_000, startedMs))).toBeUndefined();
    expect(assessHealth({ health: 'healthy' }, failure, wallMs + 1_000)).toBe('relapsing');
    expect(assessHealth({ health: 'healthy' }, failure, wallMs + 61_000)).toBe('ok');
  },
);
