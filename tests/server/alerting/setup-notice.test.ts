import { expect, test } from 'vitest';
import { AlertRig } from './alert-rig';

const HOUR_MS = 3_600_000;

test('a service that needs set-up gives one notice for the fleet after a day', async () => {
  await using rig = await AlertRig.start();
  const pass = async (hours: number) => {
    for (const ms of [hours * HOUR_MS, 60_000]) await rig.pass(ms);
  };
  const all = async (state: string, facts?: object) => {
    for (const id of ['db-1', 'db-2']) await rig.collector(id, state, facts);
  };
  await rig.addChannel('ops');
  await rig.addNodes('db-1', 'db-2', 'no-service');
  await rig.collector('no-service', 'missing-configuration', {}, 48 * HOUR_MS);
  await all('missing-configuration', { limited: 'no role' });
  await pass(23);
  expect(rig.receiver.titles).toEqual([]);
  await pass(1);
  expect(rig.receiver.titles).toEqual([
    expect.stringMatching(/^problem: postgresql is not fully monitored on db-1(,| and) db-2:/),
  ]);
  expect(rig.receiver.messages[0].incidents[0].changes[0].text).toContain('Run: createuser root');
  await rig.collector('no-service', 'not-eligible');

  for (const [state, facts] of [
    ['pending'],
    ['ok', { problem: 'connection refused' }],
    ['missing-configuration', { limited: 'no role' }],
  ]) {
    await all(state, facts);
    await pass(1);
  }
  await rig.collector('db-1', 'ok');
  await pass(200);
  expect(rig.receiver.titles).toHaveLength(1);
  await all('ok');
  await pass(1);
  expect(rig.receiver.titles.slice(1)).toEqual([
    'recovery: Resolved: postgresql no longer needs set-up',
  ]);
});
