// @module-tag linux
import { expect, test } from 'vitest';
import { RULE_TYPES } from '@/agent/compliance/definitions/rule-types';
import { LastGoodCache } from '@/agent/packs/last-good-cache';
import { loadPackTree } from '@/agent/packs/pack-loader';
import { packValidators } from '@/agent/runtime/pack-validators';
import { readCompliance } from '@/common/compliance/read-compliance';
import { createLanguage } from '@/common/expression/function-table';
import { linkedPacks } from '@/tests/support/linked-packs';
import { SmallMachine } from '../../agent/compliance/small-machine';

const { packs, faults } = loadPackTree({
  places: [{ level: 'core', path: linkedPacks(['baseline']) }],
  memory: new LastGoodCache(),
  validators: packValidators(createLanguage()),
});
const files = packs.find(({ name }) => name === 'baseline')?.files.compliance ?? [];
const rules = files.flatMap((file) => {
  const read = readCompliance(file);
  return 'problem' in read ? [] : read.rules.map((rule) => ({ ...rule, mode: read.mode }));
});

test('has about sixty rules, each audit-only with a rationale', () => {
  expect(faults.filter(({ pack }) => pack === 'baseline')).toEqual([]);
  expect(rules.length).toBeGreaterThanOrEqual(60);
  expect(new Set(rules.flatMap(({ title }) => title ?? [])).size).toBe(rules.length);
  for (const { mode, name, type, why } of rules) {
    expect([mode, name === type]).toEqual(['audit', false]);
    expect(why).toMatch(/^[A-Z].+\.$/);
  }
});

test.each([
  [
    'Only root is root',
    '/etc/passwd',
    [
      'toor:x:00:0::/:/bin/sh',
      'toor:x:0:0::/:/bin/sh',
      'r:x:0:0::/:/bin/sh',
      'rooted:x:0:0::/:/bin/sh',
    ],
    [
      '#toor:x:0:0::/:/bin/sh',
      ' root:x:0:0::/:/bin/sh',
      'root:x:0:0:root:/root:/bin/sh',
      'me:x:1000:0::/:/bin/sh',
    ],
  ],
  [
    'Every account has a password, or none can',
    '/etc/shadow',
    ['me::19000:0:99999:7:::'],
    ['me:!:19000::::::', 'root:*:19000:0:99999:7:::'],
  ],
  [
    'Passwords are in the file for them',
    '/etc/passwd',
    ['me::1000:0::/:/bin/sh', 'me:xyAjYtmfRYx/.:1000:0::/:/bin/sh', 'me:$6$abc:1000:0::/:/bin/sh'],
    ['me:x:1000:0::/:/bin/sh', 'nobody:*:65534:0::/:/bin/sh'],
  ],
  [
    'Root comes with a key, if at all',
    '/etc/ssh/sshd_config',
    [
      'PermitRootLogin yes',
      'PermitRootLogin yes # for now',
      'PermitRootLogin yes\r',
      'permitrootlogin  YES',
    ],
    ['#PermitRootLogin yes', 'PermitRootLogin prohibit-password'],
  ],
  [
    'No broken checksums',
    '/etc/ssh/sshd_config',
    ['MACs hmac-sha2-256,hmac-md5'],
    ['MACs -hmac-md5*', 'MACs hmac-sha2-256-etm@openssh.com'],
  ],
])('%s', async (name, path, wrong, right) => {
  const rule = rules.find((each) => each.name === name);
  const type = RULE_TYPES.find((each) => each.name === rule?.type);
  if (type === undefined) throw new Error(`no rule ${name}`);
  const machine = new SmallMachine();
  const differencesWith = async (line: string) => {
    machine.put(path, `${line}\n`);
    return (await machine.inspect(type, rule?.environments[0]?.parameters)).differences.length;
  };
  for (const line of wrong) expect([line, await differencesWith(line)]).toEqual([line, 1]);
  for (const line of right) expect([line, await differencesWith(line)]).toEqual([line, 0]);
  machine.remove();
});

test.each([
  ['kernel.sysrq', [0, 16, 176, 438], [1, 64, 502]],
  ['kernel.kptr_restrict', [1, 2], [0]],
  ['kernel.yama.ptrace_scope', [1, 2, 3], [0]],
  ['fs.protected_regular', [1, 2], [0]],
  ['net.ipv4.conf.all.rp_filter', [1, 2], [0]],
])('every value of %s passes or fails', async (key, passing, failing) => {
  const path = `/proc/sys/${key.replaceAll('.', '/')}`;
  const rule = rules.find(({ environments }) => environments[0]?.parameters.key === key);
  expect(rule.condition).toBe(`file_exists('${path}')`);
  const type = RULE_TYPES.find(({ name }) => name === 'sysctl');
  const machine = new SmallMachine();
  for (const value of [...passing, ...failing]) {
    machine.put(path, `${value}\n`);
    const { differences, changes } = await machine.inspect(type, rule.environments[0].parameters);
    const isWrong = failing.includes(value);
    expect([value, differences.length > 0, changes.length > 0]).toEqual([value, isWrong, isWrong]);
  }
  machine.remove();
});
