import { expect, test } from 'vitest';
import type { BackupRow } from '@/common/admin/backup';
import { expiredBackups } from '@/server/platform/backups/retention';

const HOUR_MS = 3_600_000;
const NOW_MS = Date.UTC(2026, 10, 22, 23);
const RULE = { keep: 8, days: 7, bytesMax: Number.POSITIVE_INFINITY };

function backup(hoursAgo: number, change: Partial<BackupRow> = {}): BackupRow {
  const atMs = NOW_MS - hoursAgo * HOUR_MS;
  return { name: `${hoursAgo} h`, sizeBytes: 10, atMs, kind: 'rolling', verified: null, ...change };
}

const everySixHours = Array.from({ length: 60 }, (_, index) => backup(index * 6));
const keptOf = (backups: readonly BackupRow[], rule = RULE) => {
  const gone = new Set(expiredBackups(backups, rule, NOW_MS).map(({ name }) => name));
  return backups.filter(({ name }) => !gone.has(name)).map(({ name }) => name);
};

test('the newest eight stay, and the newest of each of seven days', () => {
  expect(keptOf(everySixHours)).toEqual([
    ...['0 h', '6 h', '12 h', '18 h', '24 h', '30 h', '36 h', '42 h'],
    ...['48 h', '72 h', '96 h', '120 h', '144 h'],
  ]);
});

test('manual backups are never removed and do not count towards the limit', () => {
  const manual = backup(5_000, { kind: 'manual', name: 'mine' });
  const kept = keptOf([...everySixHours, manual]);
  expect(kept).toContain('mine');
  expect(kept).toHaveLength(14);
});

test('when space is short the oldest go first, but never the newest two', () => {
  expect(keptOf(everySixHours, { ...RULE, bytesMax: 35 })).toEqual(['0 h', '6 h', '12 h']);
  expect(keptOf(everySixHours, { ...RULE, bytesMax: 0 })).toEqual(['0 h', '6 h']);
});

test.each([
  ['a future date', (index: number) => backup(-10_000 - index)],
  [
    'a failed test restore',
    (index: number) => backup(-1 - index, { verified: { atMs: 0, ok: false, reason: 'damaged' } }),
  ],
])('backups with %s displace no good one, and do not accumulate', (_, make) => {
  const kept = keptOf([...everySixHours, ...Array.from({ length: 20 }, (_, index) => make(index))]);
  expect(kept).toEqual(expect.arrayContaining(keptOf(everySixHours)));
  expect(kept.length).toBeLessThanOrEqual(13 + 9);
});
