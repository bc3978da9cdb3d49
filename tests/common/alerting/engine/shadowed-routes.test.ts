import { expect, test } from 'vitest';
import { shadowWarnings } from '@/common/alerting/engine/shadowed-routes';
import { routeOf, START_MS } from './fleet';

type Edit = Parameters<typeof routeOf>[0];
const of = (matcher: NonNullable<Edit['matcher']>): Edit => ({ matcher });
const at = (from: string, until: string, timeZone = 'UTC'): Edit => ({
  hours: { from, until, timeZone },
});

function verdict(...edits: Edit[]): string {
  const warning = shadowWarnings(edits.map(routeOf), START_MS).at(-1);
  return /unreachable|skipped/.exec(warning ?? '')?.[0] ?? 'reached';
}

test.each<[string, Edit[]]>([
  ['a catch-all', [{}, of({ group: 'db' })]],
  ['the same group', [of({ group: 'db' }), of({ group: 'db', severities: ['critical'] })]],
  ['a wider expression', [of({ group: 'db | web' }), of({ group: 'web & eu' })]],
  ['a group and its opposite', [of({ group: 'db' }), of({ group: '!db' }), {}]],
  ['a whole pack', [of({ checks: ['linux.*'] }), of({ checks: ['linux.cpu'] })]],
  [
    'one route for each node',
    [of({ nodeIds: ['a'] }), of({ nodeIds: ['b'] }), of({ nodeIds: ['a', 'b'] })],
  ],
  [
    'all severities',
    [of({ severities: ['critical'] }), of({ severities: ['warning', 'unknown'] }), {}],
  ],
  ['all kinds with checks', [of({ kinds: ['check', 'external'] }), of({ checks: ['a.b'] })]],
  ['longer hours', [at('20:00', '08:00'), at('22:00', '07:00')]],
  [
    'day and night',
    [at('02:30', '14:30', 'Europe/Paris'), at('14:30', '02:30', 'Europe/Paris'), {}],
  ],
  [
    'the same hours in another zone',
    [at('09:00', '17:00', 'Europe/Paris'), at('08:00', '16:00', 'Europe/London')],
  ],
])('a route is unreachable below %s', (_, edits) => {
  expect(verdict(...edits)).toBe('unreachable');
});

test.each<[string, Edit[]]>([
  ['a route that continues', [{ goesOn: true }, {}]],
  ['another group', [of({ group: 'db' }), of({ group: 'web' })]],
  ['a narrower expression', [of({ group: 'db & eu' }), of({ group: 'db' })]],
  ['one check of its pack', [of({ checks: ['linux.cpu'] }), of({ checks: ['linux.*'] })]],
  ['one item of its check', [of({ items: ['/data'] }), of({ checks: ['linux.disks'] })]],
  ['two of three severities', [of({ severities: ['critical', 'warning'] }), {}]],
  ['a night route', [at('22:00', '07:00'), {}]],
  ['hours that leave a minute', [at('08:00', '20:00'), at('20:00', '07:59'), {}]],
  [
    'hours that differ for a few weeks a year',
    [at('15:00', '18:00', 'Europe/Paris'), at('09:00', '12:00', 'America/New_York')],
  ],
])('a route is reached below %s', (_, edits) => {
  expect(verdict(...edits)).toBe('reached');
});

test('a specific route below a timed catch-all gets a warning that names it', () => {
  const routes = [{ name: 'Night', ...at('22:00', '07:00') }, of({ group: 'db' })].map(routeOf);
  expect(shadowWarnings(routes, START_MS)).toEqual([
    undefined,
    expect.stringContaining('skipped at times, because “Night” matches'),
  ]);
});
