import { expect, test } from 'vitest';
import { isRestored, withState } from '@/agent/compliance/applying/command-state';
import { findRuleType } from '@/agent/compliance/definitions/rule-types';
import { createWindowsMachine } from '@/agent/compliance/inspection/windows-machine';

/** @param stdout what opsbro-helper.exe prints */
async function inspect(name: string, parameters: object, stdout: string) {
  const windows = createWindowsMachine(async () => ({ is: 'ended', code: 0, stdout, stderr: '' }));
  const type = findRuleType(name);
  const { differences, changes } = await type.inspect(type.parameters.parse(parameters), {
    windows,
    service: windows.service,
  });
  return {
    found: differences.map(({ found }) => found),
    commands: changes.map(({ words }) => words.slice(1).join(' ')),
  };
}

const value = { key: 'HKEY_LOCAL_MACHINE\\SOFTWARE\\Shop', value_name: 'Limit' };

test.each([
  [{ dword: '0x10' }, 'dword\t16', [], []],
  [{ dword: 16 }, 'string\t16', ['string "16"'], ['registry-set SOFTWARE\\Shop Limit dword 16']],
  [{ string: '' }, '', ['no value'], ['registry-set SOFTWARE\\Shop Limit string ']],
  [{ present: false }, '', [], []],
  [
    { present: false },
    'other\t3',
    ['a value of registry type 3'],
    ['registry-delete SOFTWARE\\Shop Limit'],
  ],
])('registry %j against %j', async (wanted, stdout, found, commands) => {
  expect(await inspect('registry', { ...value, ...wanted }, stdout)).toEqual({ found, commands });
});

test.each([
  {},
  { dword: 1, string: 'a' },
  { dword: -1 },
  { dword: '' },
  { dword: 1, present: false },
  { dword: 1, key: 'HKCU\\A' },
])('registry rejects %j', (wanted) => {
  expect(findRuleType('registry').parameters.safeParse({ ...value, ...wanted }).success).toBe(
    false,
  );
});

test.each([
  ['dword\t2', false],
  ['dword\t1', true],
  ['dword\t3', 'to "dword 3"'],
  ['string\t2', 'to "string "2""'],
  ['', 'to "no value"'],
])('a value that a rule set from 1 to 2, and is now %j, is restored: %s', async (now, outcome) => {
  const viewOf = (stdout) => ({
    windows: createWindowsMachine(async () => ({ is: 'ended', code: 0, stdout, stderr: '' })),
  });
  const type = findRuleType('registry');
  const before = viewOf('dword\t1');
  const { changes } = await type.inspect(type.parameters.parse({ ...value, dword: 2 }), before);
  const begun = await withState(changes[0], 'before', before);
  const change = await withState(begun, 'after', viewOf('dword\t2'));
  expect(await isRestored(change, viewOf(now)).catch(({ message }) => message)).toEqual(
    typeof outcome === 'string' ? expect.stringContaining(outcome) : outcome,
  );
});

test('a paused manual service is neither running nor enabled', async () => {
  expect(
    await inspect(
      'service',
      { service: 'spooler', running: true, enabled: true },
      'Spooler\t7\t3\t0\nend\n',
    ),
  ).toEqual({
    found: ['manual', 'paused'],
    commands: ['enable spooler', 'start spooler'],
  });
});

test('a truncated service list is an error, not a stopped service', async () => {
  await expect(
    inspect('service', { service: 'Z', running: false }, 'A\t4\t2\t0\n'),
  ).rejects.toThrow('incomplete list');
});

test('rule types for the other platform are errors', async () => {
  await expect(inspect('group', { name: 'shop' }, '')).rejects.toThrow('not supported on Windows');
  await expect(
    findRuleType('registry').inspect({ ...value, dword: 1, present: true }, {}),
  ).rejects.toThrow('need Windows');
});
