import { afterAll, beforeAll, expect, test } from 'vitest';
import { causesOf } from '@/common/alerting/engine/cause';
import { titleOf } from '@/common/alerting/engine/title';
import { STALE_AFTER_MS } from '@/common/fleet/node';
import { deviceSettings } from '@/common/monitoring/devices/device';
import { nodeCondition } from '@/server/alerting/node-conditions';
import type { Database } from '@/server/db/database';
import { addDevice } from '@/server/devices/device-store';
import { markStale } from '@/server/fleet/nodes/staleness-store';
import { recordedStatusSql, statusSql } from '@/server/fleet/nodes/status-sql';
import { findNodes, findStaleNodes } from '@/server/monitoring/watched-node-queries';
import { openTestDatabase } from '../../support/test-database';

const NOW_MS = Date.UTC(2026, 0, 1);
let database: Database;

beforeAll(async () => {
  database = await openTestDatabase();
  const settings = deviceSettings.parse({ address: 'sw' });
  const device = { nodeId: 'd', name: 'sw', settings, version: '2c', groups: [] } as const;
  await addDevice(database, { ...device, now: new Date(0) });
});

afterAll(() => database.close());

test.each([
  { stored: 'pending', minutes: null, status: 'pending', severity: 'ok' },
  { stored: 'live', minutes: 6, status: 'live', severity: 'ok' },
  {
    stored: 'live',
    minutes: 16,
    status: 'stale',
    severity: 'unknown',
    title: 'is not being polled',
  },
  { stored: 'stale', minutes: null, status: 'stale', severity: 'unknown' },
  { stored: 'down', minutes: 0, status: 'down', severity: 'critical', title: 'is down' },
  { stored: 'down', minutes: null, status: 'down', severity: 'critical' },
  { stored: 'unreporting', minutes: 2, status: 'unreporting', severity: 'warning' },
])('a device that is $stored, read $minutes minutes ago, is $status', async (given) => {
  const { stored, minutes, status, severity, title } = given;
  await database.query('UPDATE "Node" SET "deviceState" = $1, "lastReportAt" = $2', [
    stored,
    minutes === null ? null : new Date(NOW_MS - minutes * 60_000),
  ]);
  const cutoff = new Date(NOW_MS - STALE_AFTER_MS);
  const parts = { staleBefore: '$1' };
  const { rows } = await database.query(
    `SELECT ${statusSql(parts)} AS status, ${recordedStatusSql(parts)} AS recorded FROM "Node"`,
    [cutoff],
  );
  expect(rows).toEqual([{ status, recorded: status === 'stale' ? 'unwatched' : status }]);
  const [condition] = (await findNodes(database, ['d'])).map((node) => nodeCondition(node, NOW_MS));
  expect(condition).toMatchObject({ key: 'node:d', kind: 'node', severity });
  expect(await findStaleNodes(database, NOW_MS)).toHaveLength(Number(severity !== 'ok'));
  expect(await markStale(database, cutoff, new Date(NOW_MS))).toEqual([]);
  if (title)
    expect(titleOf([{ condition, severity, isFlapping: false }], 'now')).toBe(`sw ${title}`);
});

test("a device does not share the incident of its zone's nodes", async () => {
  const [node] = await findNodes(database, ['d']);
  const causes = (one: typeof node) => causesOf(nodeCondition(one, NOW_MS), null);
  expect(causes(node)).toEqual(['device:d']);
  expect(causes({ ...node, deviceState: undefined })).toEqual(['node:default']);
});
