import { expect, test } from 'vitest';
import { monitorDefinition } from '@/common/monitoring/monitor';
import { nextStatus } from '@/common/monitoring/monitor-lifecycle';
import { plainResult } from '@/common/monitoring/monitor-state';
import { ProbeScheduler } from '@/server/monitors/probe-scheduler';

test.each([
  [{}, 'critical', [0, 6, 12]],
  [{ retry_interval: '5m' }, 'critical', [0, 301, 602]],
  [{ retry_interval: '5m' }, 'unknown', [0, 6, 12]],
] as const)('with %j, %s probes start at %j seconds', async (options, state, expected) => {
  const keys = { type: 'tcp', target: 'db:1', interval: '20s', attempts: 3, ...options };
  const monitors = [{ name: 'db', sha256: '', definition: monitorDefinition.parse(keys) }];
  let [nowMs, status] = [0, undefined];
  const starts: number[] = [];
  const clock = { nowMs: () => nowMs, wallMs: () => nowMs };
  const probe = async () => {
    starts.push(nowMs / 1_000);
    return plainResult(state, '');
  };
  const recorder = {
    status: () => status,
    recordProbe: () => undefined,
    record(_, result, policy, atMs) {
      status = nextStatus(status, result, policy, atMs);
      return status;
    },
  };
  const scheduler = new ProbeScheduler({ clock, probe } as never, () => undefined);
  for (; starts.length < 3; nowMs += 1_000) {
    scheduler.advance(monitors as never, recorder as never);
    await new Promise(setImmediate);
    expect(status?.expiresMs ?? Infinity).toBeGreaterThan(nowMs);
  }
  expect(starts).toEqual(expected);
});
