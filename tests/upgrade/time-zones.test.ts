// Covers: common/base, server/cli/commands, server/status-page/reports
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Deployment } from './support/deployment';
import { CURRENT, RELEASE_3 } from './support/paths';
import { runCli } from './support/processes';
import type { ServerUnderTest } from './support/server-under-test';

const deployment = new Deployment();
let server: ServerUnderTest;

beforeAll(async () => {
  server = await deployment.server(CURRENT, 'server');
  await server.start();
});
afterAll(() => deployment.close());

async function freeze(
  installation: string,
  options: readonly string[],
): Promise<{ start: string; stderr: string }> {
  const { stdout, stderr } = await runCli(
    installation,
    ['server', 'packs', 'policy', 'freeze', 'Sale', '--for', '1h', ...options],
    { ...server.variables, TZ: 'Europe/Paris' },
  );
  const [start = ''] = /2037-\S+Z/.exec(stdout) ?? [];
  expect(start, stderr).not.toBe('');
  return { start, stderr };
}

test.each([
  ['--from', '2037-07-03 12:00 PST'],
  ['--from', '12/24/2037'],
  ['--from', '2037-03-29 02:30'],
  ['--from', '2037-07-03T12:00Z', '--rule', 'FREQ=WEEKLY', '--time-zone', 'PST'],
])('a freeze with %s %s starts as in 0.2.0, with a warning', async (...options) => {
  const { start } = await freeze(RELEASE_3.installation, options);
  expect(await freeze(CURRENT, options)).toEqual({
    start,
    stderr: expect.stringContaining('Warning'),
  });
});

test('where --time-zone moves the start, the warning gives the start of 0.2.0', async () => {
  const options = ['--time-zone', 'Asia/Tokyo', '--from'];
  const { start } = await freeze(RELEASE_3.installation, [...options, '2037-07-03 12:00']);
  expect(await freeze(CURRENT, [...options, '2037-07-03 12:00'])).toEqual({
    start: '2037-07-03T03:00:00.000Z',
    stderr: expect.stringContaining(`--from ${start}`),
  });
  expect(await freeze(CURRENT, [...options, start])).toEqual({ start, stderr: '' });
});

test('a report in PST names the zone, and is not marked incomplete', async () => {
  expect(
    await server.call('reports.availability', { month: 'previous', timeZone: 'PST' }),
  ).toMatchObject({ warnings: [], timeZoneWarning: expect.stringContaining('Los_Angeles') });
});

const recurrence = { rule: 'FREQ=DAILY', timeZone: 'PST' };

test.each([
  ['silences.create', { matcher: {}, reason: 'nightly', durationMs: 60_000, recurrence }],
  [
    'monitors.save',
    { name: 'job', definition: { type: 'heartbeat', schedule: '@daily', timezone: 'PST' } },
  ],
])('%s accepts PST with a warning', async (procedure, input) => {
  expect((await server.call(procedure, input)).warnings).toContainEqual(
    expect.stringContaining('reads as America/Los_Angeles'),
  );
});
