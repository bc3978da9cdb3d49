import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { heldSecretText } from '@/common/fleet/retirement';
import { type ConsoleRig, startConsoleRig } from '../support/console-rig';
import { runDirectory } from '../support/leaks/temporary-directory';
import { admin } from '../support/test-server';
import { SmallFleet } from './small-fleet';

const WAIT = { timeout: 100_000, interval: 200 };
const scope = 'global';
const USERS = ['one', 'two'];
const key = { pack: 'shop', name: 'key', scope };
const HELD = ['--waves', '1, all', '--hold', '1h'];
const QUICK = ['--waves', '1, all', '--hold', '1s', '--wait'];

describe.runIf(process.getuid?.() === 0)('a secret in waves', { timeout: 300_000 }, () => {
  let rig: ConsoleRig;
  let fleet: SmallFleet;
  let out: string;
  const api = () => rig.server.as({ ...admin, grants: ['enforce'] });
  const values = (): string[] => USERS.map((name) => readFileSync(join(out, name), 'utf8')).sort();
  const have = (...expected: string[]): Promise<void> =>
    vi.waitFor(() => expect(values()).toEqual(expected.map((each) => `marker-${each}`)), WAIT);
  const abort = () => api().rollouts.abort({ scope, reason: 'Test' });

  function set(value: string, ...flags: string[]) {
    const file = join(rig.folder({ value: `marker-${value}` }), 'value');
    return rig.run('packs', 'secrets', 'set', 'shop', 'key', '--file', file, ...flags);
  }

  async function push(files: Record<string, object>): Promise<void> {
    const changes = Object.entries(files).map(([path, value]) => ({
      path,
      text: JSON.stringify(value),
    }));
    await api().packs.push({ scope, base: await rig.revision(), changes, reason: 'Test' });
  }

  beforeAll(async () => {
    rig = await startConsoleRig();
    fleet = new SmallFleet(rig.server);
    out = mkdtempSync(join(runDirectory(), 'opsbro-out-'));
    const allowlist = `enforce: ["*"]\nfiles: [${out}/]\nexec: [grep]\n`;
    writeFileSync(join(fleet.owner, 'allowlist.yaml'), allowlist);
    const members = [];
    for (const name of ['a', 'b', 'c', 'd']) members.push(await fleet.join(name));
    // The nodes that do not use the secret come first in the default order.
    const { rows } = await rig.server.database.query<{ id: string }>(
      'SELECT id FROM "Node" ORDER BY md5(id) DESC',
    );
    for (const { agent } of members) {
      const group = USERS[rows.findIndex(({ id }) => id === agent.info().nodeId)];
      agent.groups.setConfigured(group === undefined ? [] : [group]);
    }
    const rules = USERS.map((name) => ({
      name,
      if: `is_in_group('${name}')`,
      'file-content': { file: join(out, name), content: '{{parameters.key}}' },
      post_commands: [['grep', '-qv', 'bad', join(out, name)]],
    }));
    await push({
      'shop/pack.yaml': { name: 'shop', version: '1.0.0', summary: 'Shop' },
      'shop/parameters.yaml': { key: { type: 'string', default: '', secret: true, help: 'Key.' } },
      'shop/compliance/key.yaml': { summary: 'Key', mode: 'enforce', rules },
    });
  }, WAIT.timeout);

  beforeEach(async () => {
    await set('old');
    await have('old', 'old');
  }, WAIT.timeout);

  afterAll(async () => {
    await fleet?.[Symbol.asyncDispose]();
    await rig?.[Symbol.asyncDispose]();
  });

  test('its canary uses it, and an abort returns the previous value', async () => {
    expect((await set('new', ...HELD)).code).toBe(0);
    await have('new', 'old');
    await abort();
    await have('old', 'old');
  });

  test('a monitoring change meanwhile neither spreads it nor prevents its rollback', async () => {
    await set('new', ...HELD);
    await have('new', 'old');
    await push({ 'shop/checks/a.yaml': { summary: 'A', critical_if: 'False' } });
    await vi.waitFor(async () => {
      const nodes = await api().packs.nodes({ scope });
      expect(nodes.map(({ status }) => status)).toEqual(Array(4).fill('applied'));
    }, WAIT);
    const [rollout] = await api().rollouts.list({ scope });
    expect(Math.min(...(await api().packs.nodes({ scope })).map((one) => one.revision))).toBe(
      rollout?.base,
    );
    await have('new', 'old');
    await abort();
    await have('old', 'old');
  });

  test('a value that fails on the canary is rolled back automatically', async () => {
    const { code, stderr } = await set('bad', ...QUICK);
    expect([code, stderr]).toEqual([1, expect.stringContaining('rolled back')]);
    await vi.waitFor(async () => {
      const nodes = await api().packs.nodes({ scope });
      expect(nodes.map(({ convergence }) => convergence.state)).toEqual(Array(4).fill('converged'));
    }, WAIT);
    await have('old', 'old');
  });

  test('a completed change is rolled back, and the rollback too, without storing it in clear', async () => {
    const base = String(await rig.revision());
    const { code, stdout } = await set('new', ...QUICK);
    expect(code, stdout).toBe(0);
    await have('new', 'new');
    const changed = String(await rig.revision());
    expect((await rig.run('packs', 'rollback', base, '--dry-run')).stdout).toBe(
      'overwrite secret shop.key for all nodes',
    );
    await rig.run('packs', 'rollback', base, '--reason', 'Undo');
    await have('old', 'old');
    await rig.run('packs', 'rollback', changed, '--reason', 'Redo');
    await have('new', 'new');
    for (const table of ['PackText', 'PackRevision', 'PackRollout', 'Secret', 'AuditEntry']) {
      const { rows } = await rig.server.database.query(`SELECT t::text FROM "${table}" t`);
      expect(JSON.stringify(rows)).not.toContain('marker-');
    }
    expect(stdout + JSON.stringify(fleet.log.lines)).not.toContain('marker-');
  });

  test('a value that is stored at once during a rollout survives its abort', async () => {
    await set('new', ...HELD);
    await have('new', 'old');
    await set('urgent');
    await have('urgent', 'urgent');
    await abort();
    const to = (await rig.revision()) - 2;
    const query = { scope, from: await rig.revision(), to, withSecrets: true };
    expect(await api().packs.differences(query)).toEqual([]);
    await have('urgent', 'urgent');
  });

  test('aborting the first secret of a narrower scope returns to the wider one', async () => {
    await set('new', '--scope', 'group:one', ...HELD);
    await have('new', 'old');
    await abort();
    await have('old', 'old');
    expect((await api().packs.secrets({})).map((row) => row.scope)).toEqual([scope]);
  });

  test('a retirement lists what a node has received, even if it no longer applies', async () => {
    await set('new', '--scope', 'group:one', ...HELD);
    await have('new', 'old');
    await abort();
    await have('old', 'old');
    const { rows } = await api().nodes.list({});
    const previews = rows.map(({ id }) => api().nodes.previewRetirement({ nodeId: id }));
    const lists = (await Promise.all(previews)).map(({ secrets }) => secrets.map(heldSecretText));
    expect(lists.map((texts) => texts.join(', ')).sort()).toEqual([
      ...['', '', 'shop.key (global)'],
      'shop.key (global), shop.key (group:one)',
    ]);
  });

  test('its rollback needs the enforce grant, and a second change must wait', async () => {
    const revision = await rig.revision();
    await set('new', ...HELD);
    expect((await set('other', ...HELD)).stderr).toContain('is being rolled out');
    await abort();
    const restore = { scope, base: await rig.revision(), revision: revision + 1, reason: 'Redo' };
    const operator = rig.server.as({ ...admin, role: 'operator', grants: [] });
    await expect(operator.packs.restore(restore)).rejects.toMatchObject({ code: 'FORBIDDEN' });
    const stagedSecrets = [{ ...key, value: 'x' }];
    const zone = { scope: 'zone:default', base: 0, changes: [], reason: 'Zone', stagedSecrets };
    await expect(api().packs.push(zone)).rejects.toThrow('needs a push to global');
  });
});
