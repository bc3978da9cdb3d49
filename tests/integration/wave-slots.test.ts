import { existsSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { WAITS_FOR_TURN } from '@/common/compliance/compliance';
import { runDirectory } from '../support/leaks/temporary-directory';
import { admin, startTestServer } from '../support/test-server';
import { SmallFleet } from './small-fleet';

const WAIT = { timeout: 200_000, interval: 200 };
const NAMES = ['a', 'b', 'c', 'd'];
const scope = 'global';

test.runIf(process.getuid?.() === 0)(
  'no node of a cluster waits for its slot in a wave',
  async () => {
    await using server = await startTestServer();
    await using fleet = new SmallFleet(server);
    const api = server.as({ ...admin, grants: ['enforce'] });
    await api.zones.switchGossip({ name: 'default', isOn: true });
    const out = mkdtempSync(join(runDirectory(), 'opsbro-out-'));
    writeFileSync(join(fleet.owner, 'allowlist.yaml'), `enforce: ["*"]\nfiles: [${out}/]\n`);
    const agents = [];
    for (const name of NAMES) {
      const { agent } = await fleet.join(name);
      agent.groups.setConfigured([name]);
      agents.push(agent);
    }
    for (const { cluster } of agents)
      await expect.poll(() => cluster.membership?.members().length, WAIT).toBe(NAMES.length);
    const rules = NAMES.map((name) => ({
      name,
      if: `is_in_group('${name}')`,
      'file-content': { file: join(out, name), content: 'x' },
    }));
    const files = {
      'site/pack.yaml': { name: 'site', version: '1.0.0', summary: 'Site' },
      'site/compliance/line.yaml': { summary: 'Line', mode: 'enforce', rules },
    };
    const changes = Object.entries(files).map(([path, value]) => ({
      path,
      text: JSON.stringify(value),
    }));
    const rollout = { waves: ['1', '1', 'all'], holdMs: 5_000 };
    await api.packs.push({ scope, base: 0, changes, reason: 'Line', rollout });
    await expect.poll(() => NAMES.every((name) => existsSync(join(out, name))), WAIT).toBe(true);
    await expect
      .poll(async () => (await api.rollouts.list({ scope }))[0]?.state, WAIT)
      .toBe('done');
    const events = agents.flatMap(({ monitoring }) => monitoring.compliance.history());
    expect(events.filter(({ to }) => to === 'fixed')).toHaveLength(NAMES.length);
    expect(JSON.stringify(events)).not.toContain(WAITS_FOR_TURN);
  },
  2 * WAIT.timeout,
);
