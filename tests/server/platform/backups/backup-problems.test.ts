import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { createBackupFiles } from '@/server/platform/backups/backup-files';
import { BackupService } from '@/server/platform/backups/backup-service';
import { BackupWatch, type BackupWatchDeps } from '@/server/platform/backups/backup-watch';
import { HELD } from '@/server/platform/jobs/claims';
import { quietLog } from '../../../support/test-database';
import { admin, startTestServer } from '../../../support/test-server';
import { AlertRig } from '../../alerting/alert-rig';
import { testFolder } from '../../db/transfer/transfer-rig';

const HOUR_MS = 3_600_000;

let rig: AlertRig;
beforeAll(async () => {
  rig = await AlertRig.start();
});
beforeEach(() => rig.reset());
afterAll(() => rig[Symbol.asyncDispose]());

function openWatch(change: Partial<BackupWatchDeps> = {}): BackupWatch {
  const { database, bus, clock } = rig;
  return new BackupWatch({
    database,
    bus,
    clock,
    log: quietLog,
    claim: HELD,
    intervalMs: 6 * HOUR_MS,
    ...change,
  });
}

async function problemsAfter(hours: number, watch = openWatch()): Promise<string[]> {
  rig.clock.freeze(hours * HOUR_MS);
  await watch.update();
  return watch.problems();
}

async function notifications(): Promise<readonly string[]> {
  for (let round = 0; round < 4; round++) await rig.pass(5 * 60_000);
  return rig.receiver.titles;
}

test('a failure notifies through the default route, and only a complete backup resolves it', async () => {
  using folder = testFolder();
  async function backUp({ withKeys = true, isRestorable = true }) {
    const backups = new BackupService({
      ...{ clock: rig.clock, log: quietLog, intervalMs: 6 * HOUR_MS, keep: 8 },
      files: createBackupFiles(folder.path),
      audit: { recordAlone: async () => undefined },
      watch: openWatch(),
      take: async () => ({ rows: 1, sizeBytes: 1, pauseMs: 0 }),
      verify: () => (isRestorable ? Promise.resolve() : Promise.reject(new Error('damaged'))),
    });
    await backups.create('server', { kind: 'manual', withKeys });
    await backups.settled();
  }
  await rig.addChannel('ops');
  await rig.route('ops');
  await backUp({ isRestorable: false });
  expect(await notifications()).toEqual(['problem: The last backup failed: damaged']);
  await rig.restart();
  await backUp({ withKeys: false });
  expect(await problemsAfter(0)).toEqual(['The last backup failed: damaged']);
  expect(await notifications()).toHaveLength(1);
  await backUp({});
  expect((await notifications()).slice(1)).toEqual([
    'recovery: Resolved: The last backup succeeded',
  ]);
});

test('an unusable backup directory opens an incident and degrades the server', async () => {
  await using server = await startTestServer({ database: rig.database });
  const api = server.as(admin);
  writeFileSync(join(server.directory, 'backups'), '');
  await expect(api.backups.create()).rejects.toThrow();
  await expect
    .poll(async () => (await api.alerts.list({ check: 'server.backup' })).rows)
    .toMatchObject([{ severity: 'warning' }]);
  expect((await api.health.server()).problems).toContainEqual(
    expect.stringContaining('backup failed'),
  );
  rmSync(join(server.directory, 'backups'));
});

test('a backup is overdue after 13 hours of running time, counted across restarts', async () => {
  expect(await problemsAfter(6)).toEqual([]);
  rig.clock.jumpWall(1_000 * HOUR_MS);
  expect(await problemsAfter(6)).toEqual([]);
  expect(await problemsAfter(1)).toEqual([expect.stringContaining('No backup has succeeded')]);
});

test('disabled backups raise no alert and end an open one', async () => {
  await openWatch().record({ ok: false, reason: 'no space' });
  expect(await problemsAfter(1_000, openWatch({ intervalMs: 0 }))).toEqual([]);
});

test('a server that does not hold the job neither raises nor resolves the alert', async () => {
  const other = openWatch({ claim: { isHeld: false } });
  expect(await problemsAfter(1_000, other)).toEqual([]);
  await openWatch().record({ ok: false, reason: 'no space' });
  await other.record({ ok: true });
  expect(await problemsAfter(0)).toEqual(['The last backup failed: no space']);
});
