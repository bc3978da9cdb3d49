import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { createBackupFiles } from '@/server/platform/backups/backup-files';
import { startBackupSchedule } from '@/server/platform/backups/backup-schedule';
import { HELD } from '@/server/platform/jobs/claims';
import { FakeClock } from '../../../support/fake-clock';
import { quietLog } from '../../../support/test-database';
import { testFolder } from '../../db/transfer/transfer-rig';

const HOUR_MS = 3_600_000;

function startSchedule(
  path: string,
  change: { isHeld?: boolean; fails?: boolean; hasProblem?: boolean } = {},
) {
  const clock = new FakeClock(Date.UTC(2026, 10, 22));
  const files = createBackupFiles(path);
  let tries = 0;
  const schedule = startBackupSchedule({
    files,
    backups: {
      async create(_by, { kind }) {
        tries += 1;
        if (change.fails) throw new Error('no space');
        const name = files.newName(kind, clock.wallMs());
        writeFileSync(files.pathOf(name), '');
        return { name, sizeBytes: 0, atMs: clock.wallMs(), kind, verified: null };
      },
      settled: async () => undefined,
    },
    claim: { ...HELD, isHeld: change.isHeld ?? true },
    clock,
    log: quietLog,
    intervalMs: 6 * HOUR_MS,
    hasProblem: () => change.hasProblem ?? false,
    retentionMs: async () => clock.wallMs(),
    rule: async () => ({ keep: 3, days: 0, bytesMax: Number.POSITIVE_INFINITY }),
  });
  return { clock, files, schedule, tries: () => tries };
}

async function pass(clock: FakeClock, hours: number): Promise<void> {
  for (let minute = 0; minute < hours * 60; minute++) await clock.advance(60_000);
}

test('a backup runs every six hours, and expired ones are deleted', async () => {
  using folder = testFolder();
  const { clock, files, schedule, tries } = startSchedule(folder.path);
  await pass(clock, 31);
  expect(tries()).toBe(6);
  expect(files.list()).toHaveLength(3);
  await schedule.stop();
});

test('a restarted server schedules from the time of the last backup', async () => {
  using folder = testFolder();
  writeFileSync(folder.file('opsbro-20261121T230000Z-rolling.backup'), '');
  const { clock, schedule, tries } = startSchedule(folder.path);
  await pass(clock, 4);
  expect(tries()).toBe(0);
  await pass(clock, 2);
  expect(tries()).toBe(1);
  await schedule.stop();
});

test('a failed backup is retried after 15 minutes', async () => {
  using folder = testFolder();
  const { clock, schedule, tries } = startSchedule(folder.path, { fails: true });
  await pass(clock, 2);
  expect(tries()).toBeGreaterThan(5);
  expect(tries()).toBeLessThan(10);
  await schedule.stop();
});

test('a server that does not hold the job makes no backups', async () => {
  using folder = testFolder();
  const { clock, schedule, tries } = startSchedule(folder.path, { isHeld: false });
  await pass(clock, 13);
  expect(tries()).toBe(0);
  await schedule.stop();
});

test('a backup with a future date neither delays nor multiplies later ones', async () => {
  using folder = testFolder();
  writeFileSync(folder.file('opsbro-20361121T230000Z-rolling.backup'), '');
  const { clock, schedule, tries } = startSchedule(folder.path);
  await pass(clock, 7);
  expect(tries()).toBe(2);
  await schedule.stop();
});

test('a failed test restore is retried after 15 minutes', async () => {
  using folder = testFolder();
  const { clock, schedule, tries } = startSchedule(folder.path, { hasProblem: true });
  await pass(clock, 1);
  expect(tries()).toBe(4);
  await schedule.stop();
});
