import { expect, test } from 'vitest';
import { baselineOf, type HealthNow, regressions } from '@/agent/patching/health-baseline';

const FRESH_MS = 1_000;

function check(id: string, state: string, own: object = {}) {
  return {
    id,
    state,
    applies: true,
    way: 'evaluated',
    soft: null,
    output: '',
    lastResultMs: FRESH_MS,
    ...own,
  };
}

const item = (name: string, state: string) => ({
  name,
  state,
  soft: null,
  output: `${name} failed`,
});
const role = (health: string) => ({ id: 'site.web', health, reason: '' });
const health = (checks: object[], roles: object[] = []) =>
  ({ checks, roles }) as unknown as HealthNow;

function found(before: HealthNow, after: HealthNow, ignore: string[] = []) {
  return regressions(baselineOf(before), after, { ignore, freshMs: FRESH_MS });
}

test.each([
  ['fails', check('a.b', 'critical', { output: 'closed\nmore' }), 'a.b is critical: closed'],
  [
    'fails without confirmation',
    check('a.b', 'ok', { soft: { state: 'warning' } }),
    'a.b has an unconfirmed warning result',
  ],
  ['is unknown', check('a.b', 'unknown'), 'a.b is unknown'],
  ['has not run', check('a.b', 'pending'), 'a.b is pending'],
  [
    'has only its restored result',
    check('a.b', 'ok', { lastResultMs: 999 }),
    'a.b has no new result',
  ],
  [
    'no longer applies',
    check('a.b', 'ok', { applies: false }),
    'a.b no longer applies to this host',
  ],
])('a check that was OK and %s is a regression', (_, after, text) => {
  const before = health([check('a.b', 'ok')]);
  expect(found(before, health([after]))).toEqual([text]);
  expect(found(before, health([after]), ['a.*'])).toEqual([]);
});

test.each([
  ['was already failing', [check('a.b', 'critical')], [check('a.b', 'critical')]],
  ['has improved', [check('a.b', 'critical')], [check('a.b', 'warning')]],
  ['is new and has no result', [], [check('a.b', 'unknown')]],
  ['was removed from its pack', [check('a.b', 'ok')], []],
  ['is passive', [check('a.b', 'ok')], [check('a.b', 'ok', { way: 'passive', lastResultMs: 1 })]],
  [
    'reports the reboot',
    [check('linux.reboot-required', 'ok')],
    [check('linux.reboot-required', 'warning', { traits: { gatesChanges: false } })],
  ],
  [
    'needs traffic',
    [check('webserver.errors', 'ok')],
    [check('webserver.errors', 'ok', { applies: false, traits: { isIntermittent: true } })],
  ],
])('a check that %s does not hold a host back', (_, before, after) => {
  expect(found(health(before), health(after))).toEqual([]);
});

test('a worse or new problem is a regression', () => {
  const after = health([check('a.b', 'critical'), check('a.new', 'warning')]);
  expect(found(health([check('a.b', 'warning')]), after)).toEqual([
    'a.b is critical',
    'a.new has a warning',
  ]);
});

test('an old failure of one item does not hide the new failure of another', () => {
  const units = (...items: object[]) =>
    health([check('linux.failed-units', 'critical', { items })]);
  expect(
    found(
      units(item('old', 'critical')),
      units(item('old', 'critical'), item('nginx', 'critical')),
    ),
  ).toEqual(['linux.failed-units is critical: nginx failed']);
});

test('a role must pass again, and must still apply', () => {
  const before = health([], [role('passing')]);
  expect(found(before, health([], [role('unknown')]))).toEqual(['role site.web is unknown']);
  expect(found(before, health([]))).toEqual(['site.web no longer applies to this host']);
  expect(found(before, before)).toEqual([]);
});
