// Covers: agent/compliance, common/compliance
// @module-tag root
import { describe, expect, test } from 'vitest';
import { expectSameBehaviour } from './support/behaviour/compare-behaviour';
import { releasedPacks, shopPack } from './support/behaviour/released-packs';
import { ScratchHost } from './support/behaviour/scratch-host';
import { WRITTEN_PACKS } from './support/behaviour/written-packs';
import { CURRENT, NEWEST_RELEASE, RELEASE_5 } from './support/paths';

// Much of the time is spent waiting, because an agent without peers lists no members at first.
describe.concurrent('a pack changes the same files with the same commands', () => {
  test.for(releasedPacks(NEWEST_RELEASE))('as in the newest release: $name', (pack) =>
    expectSameBehaviour(NEWEST_RELEASE, pack),
  );

  test.for(WRITTEN_PACKS)('as in release $release.number: $name', (pack) =>
    expectSameBehaviour(pack.release, pack),
  );
});

/** @returns the host's files before the change */
async function leaveChangeOpen(host: ScratchHost) {
  const post_commands = ['systemctl reload app', 'standby'];
  const rules = ['a', 'b'].map((name) => ({
    'file-content': { file: `/srv/app/${name}.conf`, content: 'new' },
    post_commands,
  }));
  const file = JSON.stringify({ summary: 'App', mode: 'enforce', rules });
  host.write(shopPack({ 'compliance/app.yaml': file }), 'host/packs');
  host.write({ 'srv/app/a.conf': 'old' });
  const before = host.files();
  await host.start(RELEASE_5.installation, ['--gossip-enabled', 'false']);
  await expect.poll(() => reasonOn(host)).toContain('service app is not running');
  await host.stop();
  expect(host.files()).not.toEqual(before);
  host.write({ 'run/app.start': '' });
  return before;
}

async function reasonOn(host: ScratchHost): Promise<string> {
  return (await host.get('/v1/compliance'))[0].rules[0].reason;
}

test('a change that 0.4.0 left open is restored when its command fails', async () => {
  await using host = new ScratchHost();
  const before = await leaveChangeOpen(host);
  await host.start(CURRENT, ['--gossip-enabled', 'false']);
  await expect.poll(() => reasonOn(host)).toContain('the previous files were restored');
  expect(host.files()).toEqual(before);
});

test('a change that 0.4.0 left open is restored when its rule is deleted', async () => {
  await using host = new ScratchHost();
  const before = await leaveChangeOpen(host);
  const rules = [{ 'file-content': { file: '/srv/app/a.conf', content: 'old' }, name: 'other' }];
  const file = JSON.stringify({ summary: 'App', rules });
  host.write(shopPack({ 'compliance/app.yaml': file }), 'host/packs');
  await host.start(CURRENT, ['--gossip-enabled', 'false']);
  await expect.poll(() => host.files()).toEqual(before);
});
