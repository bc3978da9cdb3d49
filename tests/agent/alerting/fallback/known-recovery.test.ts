import { afterEach, expect, test } from 'vitest';
import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import { mergeSaved } from '@/common/alerting/engine/merge-saved';
import { AwayZone } from './fallback-zone';

let zone: AwayZone;
afterEach(() => zone.end());

const SERVER_TITLE = 'web-3: /data was full';

/** Leaves an open, notified alert on the server and on every agent. */
async function openAlert(fail: () => void): Promise<void> {
  await zone.pass(10);
  zone.isServerUp = false;
  fail();
  await zone.pass(180);
  zone.isServerUp = true;
  await zone.pass(30);
  expect(zone.take()).toHaveLength(1);
}

/** The server records the recovery, and stops before it has updated the agents. */
async function closeAndStop(): Promise<SavedAlerts> {
  await zone.pass(2);
  const nowMs = zone.clock.wallMs();
  zone.isServerUp = false;
  const incidents = zone.told.incidents.map((incident) => ({
    ...incident,
    ...{ title: SERVER_TITLE, severity: 'ok' as const, closedMs: nowMs, waitingMs: null },
    subjects: incident.subjects.map((subject) => ({
      ...subject,
      condition: { ...subject.condition, severity: 'ok' as const, sinceMs: nowMs - 2_000 },
      changedMs: nowMs,
    })),
  }));
  return { ...zone.told, incidents };
}

/** Merges the notifier's log into the server's state, in either order and repeatedly. */
async function mergeAfterOutage(server: SavedAlerts) {
  await zone.pass(120);
  expect(zone.sent.at(-1)?.message.kind).toBe('recovery');
  const log = zone.notifiers[0]?.alerts.configStore.unreported as SavedAlerts;
  const merged = mergeSaved(server, log);
  expect(mergeSaved(log, server).incidents).toEqual(merged.incidents);
  expect(mergeSaved(merged, log).incidents).toEqual(merged.incidents);
  expect(Object.values(merged.told[0]?.subjects ?? {})[0]?.severity).toBe('ok');
  return merged.incidents;
}

const item = (state: 'ok' | 'critical') => ({
  ...{ name: '/data', state, sinceMs: zone.clock.wallMs(), output: `/data is ${state}` },
  isFlapping: false,
});

test.each([
  { name: 'a check of another member', agents: 3, failing: [3], checks: ['linux.disks'] },
  { name: "the notifier's own check", agents: 1, failing: [1], checks: ['linux.disks'] },
  { name: 'a check on two nodes', agents: 4, failing: [3, 4], checks: ['linux.disks'] },
  { name: 'two checks', agents: 3, failing: [3], checks: ['linux.disks', 'linux.memory'] },
  { name: 'an item', agents: 3, failing: [3], checks: ['linux.disks'], hasItem: true },
])('the recovery of $name keeps the time and title that the server recorded', async (given) => {
  zone = new AwayZone(given.agents);
  const report = (state: 'ok' | 'critical') => {
    for (const number of given.failing)
      for (const check of given.checks)
        zone.agent(number).report(check, { state, items: given.hasItem ? [item(state)] : [] });
  };
  await openAlert(() => report('critical'));
  report('ok');
  const healedMs = zone.clock.wallMs();
  const server = await closeAndStop();
  expect(await mergeAfterOutage(server)).toEqual(server.incidents);
  expect(zone.sent.at(-1)?.message.incidents[0]?.closedMs).toBe(healedMs);
});

test('a relapse during the outage extends the alert', async () => {
  zone = new AwayZone(3);
  await openAlert(() => zone.agent(3).fail('linux.disks'));
  zone.agent(3).heal('linux.disks');
  const server = await closeAndStop();
  await zone.pass(10);
  zone.agent(3).fail('linux.disks');
  await zone.pass(20);
  zone.agent(3).heal('linux.disks');
  const healedMs = zone.clock.wallMs();
  const [incident] = await mergeAfterOutage(server);
  expect(incident?.closedMs).toBeGreaterThanOrEqual(healedMs);
  expect(incident?.subjects[0]?.condition.sinceMs).toBe(healedMs);
});
