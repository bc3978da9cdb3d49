// @module-tag linux
import { mkdirSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { archive } from '@/agent/compliance/rule-types/archive';
import { gitCheckout } from '@/agent/compliance/rule-types/git-checkout';
import { allowlistRefusal } from '@/agent/compliance/safeguards/allowlist';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

test.each([
  [archive, { file: '/opt/x.tar', directory: '/etc/cron.d', creates: '/etc/cron.d/x' }],
  [gitCheckout, { directory: '/etc/cron.d', url: '/x', commit: '0'.repeat(40) }],
])('nothing is extracted outside allowed directories', async (type, elsewhere) => {
  machine.put('/opt/x.tar', '');
  mkdirSync(machine.at('/etc/cron.d'));
  const ceiling = { enforce: [type.name], files: ['/opt/'], exec: [] };
  const { changes } = await machine.inspect(type, elsewhere);
  expect(changes.length).toBeGreaterThan(0);
  for (const change of changes) {
    const reason = allowlistRefusal(ceiling, change, type.name);
    expect(reason).toContain('changes to /etc/cron.d/');
    expect(allowlistRefusal({ ...ceiling, files: ['/etc/'] }, change, type.name)).toBeUndefined();
  }
});
