import { expect, test } from 'vitest';
import { admin, startTestServer } from '../../../support/test-server';

function backup(site: string, name = 'My Webhook Alert (1)'): { text: string } {
  const config = { type: 'webhook', webhookURL: `http://127.0.0.1:9/${site}` };
  const monitor = { id: 1, name: 'Wiki', type: 'http', url: `http://127.0.0.1:9/${site}` };
  return {
    text: JSON.stringify({
      notificationList: [{ id: 1, name, config }],
      monitorList: [{ ...monitor, notificationIDList: { 1: true } }],
    }),
  };
}

test('installations with the same names keep their own monitors and channels', async () => {
  await using server = await startTestServer();
  const { monitors } = server.as(admin);
  for (const outcome of ['add', 'exists'])
    for (const [site, suffix] of Object.entries({ north: '', south: ' (2)', west: ' (3)' }))
      expect(await monitors.import(backup(site))).toMatchObject({
        lines: [{ outcome }],
        channels: [{ outcome, name: `My Webhook Alert (1)${suffix}` }],
      });
});

test('edited and renamed entries are not imported again', async () => {
  await using server = await startTestServer();
  const { monitors, channels } = server.as(admin);
  const file = backup('north', 'Team\0chat');
  const [{ name, definition }] = (await monitors.import(file)).lines;
  const [{ id }] = await channels.list();
  for (const [edit, channel, path] of [
    [{ target: 'http://127.0.0.1:9/moved' }, 'Team chat', 'moved'],
    [{ title: 'Handbook' }, 'Renamed', 'north'],
  ] as const) {
    await monitors.save({ name, definition: { ...definition, ...edit }, replace: true });
    const values = { address: `http://127.0.0.1:9/${path}` };
    await channels.save({ id, name: channel, kind: 'webhook', values, terms: {} });
    expect(await monitors.import(file)).toMatchObject({
      lines: [{ outcome: 'exists', name, notes: [expect.stringContaining('differs')] }],
      channels: [{ outcome: 'exists', name: channel }],
    });
  }
});
