import { createHash } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runDirectory } from '../support/leaks/temporary-directory';
import { admin, startTestServer } from '../support/test-server';
import { SmallFleet } from './small-fleet';

const WAIT = { timeout: 60_000, interval: 200 };
const yaml = (document) => JSON.stringify({ summary: 'A file.', ...document });

async function pushShop({ packs }, files) {
  const all = { 'pack.yaml': yaml({ name: 'shop', version: '1.0.0' }), ...files };
  await packs.push({
    scope: 'global',
    base: (await packs.files({ scope: 'global' })).revision,
    changes: Object.entries(all).map(([path, text]) => ({ path: `shop/${path}`, text })),
    reason: 'Test',
  });
}

test.runIf(process.getuid?.() === 0)('a binary secret reaches its file byte for byte', async () => {
  await using server = await startTestServer();
  await using fleet = new SmallFleet(server);
  const api = server.as({ ...admin, grants: ['enforce'] });
  const out = mkdtempSync(join(runDirectory(), 'opsbro-out-'));
  const file = join(out, 'site.key');
  writeFileSync(join(fleet.owner, 'allowlist.yaml'), `enforce: ["*"]\nfiles: [${out}/]\n`);
  const member = await fleet.join('web-1');
  const key = Buffer.from([
    0xef,
    0xbb,
    0xbf,
    ...Array(256).keys(),
    0xc3,
    0xa9,
    0xed,
    0xb2,
    0x80,
    10,
  ]);
  const secret = { pack: 'shop', name: 'key', scope: 'global', encoding: 'base64' };
  const set = (value) => api.packs.setSecret({ ...secret, value });
  const parameters = 'key: { type: string, default: "", secret: true, help: Key. }';
  await pushShop(api, { 'parameters.yaml': parameters });
  await expect(set(key.toString('base64'))).rejects.toThrow('can only be written to a file');
  const rules = [{ 'file-content': { file, content: '{{parameters.key}}' } }];
  await pushShop(api, { 'compliance/key.yaml': yaml({ mode: 'enforce', interval: '1s', rules }) });
  await expect(set('not Base64')).rejects.toThrow('expected Base64');
  await set(key.toString('base64'));
  await expect.poll(() => existsSync(file), WAIT).toBe(true);
  expect(readFileSync(file)).toEqual(key);
  const rotated = Buffer.from(key).reverse();
  await set(rotated.toString('base64'));
  await expect.poll(() => readFileSync(file), WAIT).toEqual(rotated);
  await expect
    .poll(() => member.agent.monitoring.compliance.stateOf('shop.key'), WAIT)
    .toBe('COMPLIANT');
});

test.runIf(process.platform === 'linux')(
  'the draft of a removal names the rules that it overrides, as each node resolves them',
  async () => {
    await using server = await startTestServer();
    await using fleet = new SmallFleet(server);
    const api = server.as({ ...admin, grants: ['enforce'] });
    // Without an allowlist, the agent changes nothing.
    const member = await fleet.join('web-1');
    const blob = Buffer.concat([Buffer.from('\0\0\0\x0bssh-ed25519\0\0\0 '), Buffer.alloc(32, 7)]);
    const hash = createHash('sha256').update(blob).digest('base64').replace('=', '');
    const keys = [`ssh-ed25519 ${blob.toString('base64')}`];
    const rules = [
      { name: 'accounts', for_each: '{{parameters.admins}}', user: { name: '{{item.name}}' } },
      { name: 'deploy key', 'authorized-keys': { user: 'sample-deploy', keys } },
      { name: 'other', user: { name: 'sample-other' } },
    ];
    await pushShop(api, {
      'parameters.yaml': 'admins: { type: strings, default: [sample-a, sample-b], help: Admins. }',
      'compliance/admins.yaml': yaml({ mode: 'enforce', rules }),
    });
    const loaded = () => member.agent.monitoring.compliance.reports().map(({ id }) => id);
    await expect.poll(loaded, WAIT).toContain('shop.admins');
    const draft = await api.hostAccess.draftRemoval({
      account: { name: 'sample-b', action: 'delete' },
      fingerprints: [`SHA256:${hash}`],
    });
    const nodes = [{ name: 'web-1' }];
    expect(draft).toMatchObject({
      overridden: [
        { rules: 'shop.admins', rule: 'accounts', nodes },
        { rules: 'shop.admins', rule: 'deploy key', nodes },
      ],
      silent: [],
      outdated: [],
    });
    const account = { name: 'sample-b', action: 'delete' };
    const {
      rules: [removal],
    } = await api.hostAccess.remove({ account, reason: 'Has left' });
    await expect.poll(loaded, WAIT).toContain(removal);
    expect((await api.hostAccess.draftEndRemoval({ rules: removal })).overridden).toMatchObject([
      { rules: 'shop.admins', rule: 'accounts', nodes },
    ]);
  },
);
