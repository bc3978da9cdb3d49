import { expect, test } from 'vitest';
import { channelTerms } from '@/common/alerting/alert-route';
import type { ResultState } from '@/common/base/check-state';
import { HOUR, MINUTE, routeOf, settingsOf, silenceOf } from './fleet';
import { liveThrough, type Truth } from './week';

/** Monday midnight in Paris; on Sunday, DST skips from 02:00 to 03:00. */
const MONDAY = Date.UTC(2026, 2, 22, 23);
const [MON, TUE, WED, THU, FRI, SAT, SUN] = [0, 1, 2, 3, 4, 5, 6] as const;
/** Minutes since then; local time is an hour ahead from Sunday 02:00. */
const at = (day: number, hour: number, minute = 0) => (day * 24 + hour) * 60 + minute;

interface Trouble {
  readonly start: number;
  readonly end: number;
  /** Null if offline or without a result. */
  readonly state: ResultState | null;
  readonly hits: (node: string, check: string, minute: number) => boolean;
}

const ENDLESS = Number.POSITIVE_INFINITY;
const on = (wantedNode: string, wantedCheck: string) => (node: string, check: string) =>
  node === wantedNode && check === wantedCheck;

const TROUBLES: readonly Trouble[] = [
  // All agents restart, one with an already notified problem.
  { start: at(MON, 10, 30), end: at(MON, 10, 32), state: null, hits: (_, check) => check !== '' },
  // A disk that fills, and is cleaned.
  { start: at(MON, 10), end: at(MON, 10, 20), state: 'warning', hits: on('db-1', 'linux.disks') },
  { start: at(MON, 10, 20), end: at(MON, 11), state: 'critical', hits: on('db-1', 'linux.disks') },
  // A reboot; services need a minute to start.
  { start: at(TUE, 3), end: at(TUE, 3, 4), state: null, hits: (node) => node === 'web-1' },
  { start: at(TUE, 3, 4), end: at(TUE, 3, 5), state: 'critical', hits: (node) => node === 'web-1' },
  // The same leak as at the end of the week, on another node.
  {
    start: at(TUE, 12),
    end: at(TUE, 17),
    state: 'warning',
    hits: on('web-4', 'linux.memory'),
  },
  // A load that flaps all afternoon.
  {
    start: at(WED, 14),
    end: at(WED, 16),
    state: 'critical',
    hits: (node, check, minute) => on('web-2', 'linux.load')(node, check) && minute % 8 < 4,
  },
  // A power failure hits all nodes but one.
  { start: at(THU, 2), end: at(THU, 2, 20), state: null, hits: (node) => node !== 'db-1' },
  // A bad release, everywhere at once, on a Friday.
  {
    start: at(FRI, 17),
    end: at(FRI, 17, 30),
    state: 'critical',
    hits: (_, check) => check === 'http.probe',
  },
  // A leak left unattended over the weekend.
  { start: at(SAT, 20), end: ENDLESS, state: 'warning', hits: on('db-1', 'linux.memory') },
  // The weekly upgrade; one disk does not come back.
  { start: at(SUN, 3), end: ENDLESS, state: 'critical', hits: on('web-3', 'linux.disks') },
];

const truth: Truth = (node, check, minute) => {
  const trouble = TROUBLES.find(
    ({ start, end, hits }) => minute >= start && minute < end && hits(node, check, minute),
  );
  return trouble === undefined ? 'ok' : trouble.state;
};

test('a simulated week of a small fleet sends exactly the expected notifications', {
  timeout: 60_000,
}, () => {
  const upgrade = silenceOf({
    kind: 'maintenance',
    // 02:30, which does not exist on the day DST starts.
    startsMs: MONDAY - 24 * HOUR + 2.5 * HOUR,
    durationMs: 2 * HOUR,
    recurrence: { rule: 'FREQ=WEEKLY;BYDAY=SU', timeZone: 'Europe/Paris' },
  });
  const steps = [
    { afterMs: 0, channelIds: ['mail'] },
    { afterMs: 15 * MINUTE, channelIds: ['pager'] },
  ];
  const sent = liveThrough({
    startMs: MONDAY,
    minutes: at(SUN, 12),
    nodes: ['db-1', 'web-1', 'web-2', 'web-3', 'web-4'],
    checks: ['linux.disks', 'linux.load', 'linux.memory', 'http.probe'],
    truth,
    settings: settingsOf({
      routes: [routeOf({ steps })],
      channels: {
        mail: channelTerms.parse({}),
        pager: channelTerms.parse({ severity: 'critical' }),
      },
      silences: [upgrade],
    }),
    // Every night, during the power failure, and during a group wait.
    restarts: (minute) =>
      minute % 1_440 === 240 || [at(THU, 2, 10), at(FRI, 17, 2)].includes(minute),
  });
  expect(sent).toEqual([
    'Mon 10:02:30 mail: linux.disks has a warning on db-1',
    'Mon 10:20:30 mail: linux.disks is critical on db-1',
    'Mon 10:20:30 pager: linux.disks is critical on db-1',
    'Mon 11:00:30 mail: linux.disks is OK again on db-1',
    'Mon 11:00:30 pager: linux.disks is OK again on db-1',

    'Tue 03:00:30 mail: web-1 is down',
    'Tue 03:04:30 mail: web-1 is up again',

    'Tue 12:02:30 mail: linux.memory has a warning on web-4',
    'Tue 16:02:30 mail: linux.memory still has a warning on web-4',
    'Tue 17:00:30 mail: linux.memory is OK again on web-4',

    'Wed 14:02:30 mail: linux.load is critical on web-2',
    'Wed 14:04:30 mail: linux.load is OK again on web-2',
    'Wed 14:10:30 mail: linux.load is critical on web-2',
    'Wed 14:12:30 mail: linux.load is OK again on web-2',
    'Wed 14:18:30 mail: linux.load is critical on web-2',
    'Wed 14:23:30 mail: linux.load is flapping on web-2',
    'Wed 14:33:30 pager: linux.load is flapping on web-2',
    'Wed 16:02:30 mail: linux.load is OK again on web-2',
    'Wed 16:02:30 pager: linux.load is OK again on web-2',

    'Thu 02:00:30 mail: 4 nodes in lan are down',
    'Thu 02:15:30 pager: 4 nodes in lan are down',
    'Thu 02:20:30 mail: 4 nodes in lan are up again',
    'Thu 02:20:30 pager: 4 nodes in lan are up again',

    'Fri 17:02:30 mail: http.probe is critical on 5 nodes',
    'Fri 17:17:30 pager: http.probe is critical on 5 nodes',
    'Fri 17:30:30 mail: http.probe is OK again on 5 nodes',
    'Fri 17:30:30 pager: http.probe is OK again on 5 nodes',

    'Sat 20:02:30 mail: linux.memory has a warning on db-1',
    'Sun 00:02:30 mail: linux.memory still has a warning on db-1',

    // The 02:30 silence applied from 03:30 to 05:30.
    'Sun 05:30:00 mail: linux.disks is critical on web-3; linux.memory still has a warning on db-1',
    'Sun 05:45:30 pager: linux.disks is critical on web-3',
    'Sun 09:30:00 mail: linux.disks is still critical on web-3; linux.memory still has a warning on db-1',
    'Sun 09:45:30 pager: linux.disks is still critical on web-3',
  ]);
});
