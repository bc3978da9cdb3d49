import { expect, test } from 'vitest';
import { OTHER_PLACES, PLACES } from '@/app/_components/shell/sections';
import {
  movedPeriod,
  periodOf,
  tonight,
} from '@/app/(dashboard)/alerts/routing/_components/override-form';
import { rotaFieldsOf, rotaStepOf } from '@/app/(dashboard)/alerts/routing/_components/rota-form';
import { onCallAt } from '@/common/alerting/engine/rota-calendar';
import { findAll } from '@/common/base/fuzzy';

/** A Wednesday, when it is b's turn. */
const NOW_MS = Date.parse('2026-10-21T12:00Z');
const rota = { start: '2026-09-21 09:00', timeZone: 'Europe/Paris' };
const STEP = { afterMs: 0, channelIds: ['a', 'b', 'c'], rota: { ...rota, overrides: [] } };
const fields = rotaFieldsOf(STEP, NOW_MS);

test('the form lists the current turn first, and sends an unchanged rota as stored', () => {
  expect(fields.channelIds).toEqual(['b', 'c', 'a']);
  expect(rotaStepOf(fields.channelIds, fields.rota)).toEqual({ channelIds: STEP.channelIds, rota });
});

test.each([
  ['adding a channel', 'bcad', {}],
  ['removing a channel', 'bc', {}],
  ['swapping later turns', 'bac', {}],
  ['a later handover day', 'bca', { weekday: 4 }],
  ['a handover later today', 'bca', { weekday: 2, time: '23:00' }],
  ['another time zone', 'bca', { timeZone: 'Pacific/Auckland' }],
])('%s does not change who is on call', (_, order, change) => {
  const step = rotaStepOf([...order], { ...fields.rota, ...change });
  expect(onCallAt(step.channelIds, { ...step.rota, overrides: [] }, NOW_MS).channelId).toBe('b');
});

test('an override starts as tonight, and moves as a whole to another day', () => {
  const typed = movedPeriod(tonight(NOW_MS, 'Europe/Paris'), '2026-10-24T18:00');
  expect(periodOf(typed, 'Europe/Paris').period).toEqual({
    fromMs: Date.parse('2026-10-24T16:00Z'),
    untilMs: Date.parse('2026-10-25T08:00Z'),
  });
});

test.each([
  ['on call', '/alerts/routing'],
  ['on-call', '/alerts/routing'],
  ['rota', '/alerts/routing'],
  ['secret', '/alerts/channels'],
  ['secret', '/packs'],
])('searching for "%s" finds %s', (query, href) => {
  const found = findAll([...PLACES, ...OTHER_PLACES], query).slice(0, 3);
  expect(found.map((place) => place.href)).toContain(href);
});
