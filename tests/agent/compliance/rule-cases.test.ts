import { expect, test } from 'vitest';
import { RULE_TYPE_NAMES } from '@/agent/compliance/definitions/rule-types';
import { directory } from '@/agent/compliance/rule-types/directory';
import { convergingRules, driftedRules, readCases } from './rule-cases';

const SITE = { KEY: 'key', URL: 'url', SHA256: 'sha256', COMMIT: 'commit', GATEWAY: 'gateway' };

test('every rule type for Linux has a drifted rule and a converging one', () => {
  const linuxTypes = new Set(readCases().keys());
  expect(RULE_TYPE_NAMES.filter((name) => !linuxTypes.has(name))).toContain('registry');
  expect(new Set(driftedRules().flatMap(Object.keys))).toEqual(linuxTypes);
  expect(new Set(convergingRules(SITE).map(([type]) => type))).toEqual(linuxTypes);
});

test('a type without cases fails, and the error names the file to write', () => {
  expect(() => readCases([{ ...directory, name: 'swap' }])).toThrow(
    'The rule type swap needs a drifted and a converging rule in tests/agent/compliance/rule-types/swap.cases.yaml.',
  );
});

test('only a type that supports Windows can omit its Linux cases', () => {
  expect(() => readCases([{ ...directory, name: 'registry', supportsWindows: undefined }])).toThrow(
    'The rule type registry needs',
  );
});

test('a converging rule follows the rules that it needs, and gets the values of the site', () => {
  const rules = convergingRules(SITE);
  const types = rules.map(([type]) => type);
  expect(types.indexOf('get-url')).toBeLessThan(types.indexOf('archive'));
  expect(rules[types.indexOf('get-url')]?.[1]).toMatchObject({ url: 'url', sha256: 'sha256' });
});
