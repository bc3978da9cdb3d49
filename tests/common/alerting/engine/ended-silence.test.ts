import { expect, test } from 'vitest';
import { AlertEngine } from '@/common/alerting/engine/alert-engine';
import { AlertStore } from './alert-store';
import { checkOf, HOUR, MINUTE, SECOND, settingsOf, silenceOf, Watchroom } from './fleet';

const DISKS = 'linux.disks';
/**
 * As on an agent: the silence stays in the settings, since the server never learns that it ended.
 */
const silences = [silenceOf({ endsWhenWell: true, durationMs: 48 * HOUR })];
const settings = settingsOf({ silences });

/** A problem lasted an hour and recovered ten minutes ago, which ended the silence. */
function roomAfterSilence(store = new AlertStore()): Watchroom {
  const room = new Watchroom(settings, store);
  room.see(checkOf('db-1', DISKS, 'critical'));
  room.pass(HOUR);
  room.see(checkOf('db-1', DISKS, 'ok'));
  room.pass(10 * MINUTE);
  expect(room.take()).toEqual([]);
  return room;
}

test('a silence ended by recovery stays ended after settings change', () => {
  const room = roomAfterSilence();
  const fleet = { ...settings.fleet, nodes: 44 };
  room.engine.configure({ ...settings, fleet }, room.nowMs);
  room.see(checkOf('db-1', DISKS, 'critical'));
  room.pass(MINUTE);
  expect(room.take()).toEqual(['mail problem: linux.disks is critical on db-1']);
});

test('a silence ended by recovery stays ended in an engine restored from saved state', () => {
  const store = new AlertStore();
  const room = roomAfterSilence(store);
  room.engine = new AlertEngine({ settings, saved: store.load() });
  room.see(checkOf('db-2', DISKS, 'critical'));
  room.pass(30 * SECOND);
  expect(room.take()).toEqual(['mail problem: linux.disks is critical on db-2']);
});
